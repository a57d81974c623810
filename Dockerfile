# The grader with its built-in course. The image contains the solutions, so keep it private.
# docs/grading.md has the commands to build and run it.
ARG BASE=docker.io/library/rust:1.95.0-slim-bookworm

FROM ${BASE} AS build
WORKDIR /source
COPY . .
# `cargo fetch` adds the exercises' crates, so that grading needs no network.
RUN cargo fetch --locked && cargo install --locked --path grader --root /opt/moulinette

FROM ${BASE}
RUN (cargo clippy --version && rustfmt --version) || rustup component add clippy rustfmt
COPY --from=build /usr/local/cargo /usr/local/cargo
COPY --from=build /opt/moulinette/bin/moulinette /usr/local/bin/moulinette
ENV LANG=C.UTF-8 CARGO_NET_OFFLINE=true
WORKDIR /work
ENTRYPOINT ["moulinette"]

// Holds the class as the server has last described it, and sends the instructor's decisions.
//
// A decision stays in the tab until the server has saved or refused it. Sending it twice does no harm.

import { CallError, callNow, pauseBeforeRetry } from "./api.js";
import { byId, h } from "./dom.js";
import { setLanguage, tr, withCode } from "./locale.js";
import { emit } from "./state.js";
import { load, store } from "./storage.js";

/**
 * The types of `update/prospect.rs` and `update/proposal.rs`, which describe their fields.
 *
 * @typedef {{ kind: string, student?: string | null, team?: string | null, exercise?: string | null,
 *   attempt?: number | null, upload?: string | null, points?: number | null, mark?: number | null,
 *   days?: number | null, due?: string | null, submitted_at?: string | null, reason?: string | null }} Decision
 * @typedef {{ decision: Decision, time: string | null, local_time: string | null }} Saved
 * @typedef {{ status: string, mark: number | null, mark_at_most: number | null, counts_as_zero: boolean,
 *   exercises: Record<string, number> }} Standing
 * @typedef {{ label: string, mark: number | null, decisions: Decision[], accept: object[] }} Answer
 * @typedef {{ kind: string, title: string, group: string, causes: string[], is_about_time: boolean,
 *   answers: Answer[] }} Question
 * @typedef {{ label: string, branch: string | null, version: string, time: string | null,
 *   first_seen: string | null }} Attempt
 * @typedef {{ id: string, name: string, team: string | null, unmatched_upload: string | null,
 *   standing: Standing, automatic_part: number | null, reason: string, due: string | null,
 *   days_late: number, attempts: Attempt[], counted: number | null, version: string, work: string, pin: Decision | null,
 *   report: string | null, questions: Question[], accepted: Record<string, object[]> }} Student
 * @typedef {{ id: string, name: string, before: Standing | null, after: Standing | null }} Move
 * @typedef {{ digest: string, is_pending: boolean, moves: Move[], warnings: string[], changes: string[],
 *   students: Student[], decisions: Saved[], scale: number, exercises: string[], time_zone: string,
 *   is_synced: boolean }} Prospect
 * @typedef {{ edits?: { old: Decision | null, new: Decision | null }[],
 *   answers?: { accept?: object[], unaccept?: object[] }, seen?: Record<string, string>,
 *   decided?: string }} Proposal
 */

/** The time for one call. An extension can put a commit on time, which must then be graded. */
const LIMIT_MS = 600_000;

/** The statuses after which a decision is sent again: no answer, a restart, or too many calls. */
const PASSING_FAILURES = [0, 401, 429, 503];

/** The class. Event: "prospect". */
export const shown = {
  /** The description of the class for the marking page. */
  info: { assignment: "", owner: "", folder: "", has_gradebook: false },
  prospect: /** @type {Prospect} */ ({}),
  /** The key of each student on the marking page, unless names are hidden there. */
  keys: /** @type {Record<string, string> | null} */ (null),
};

/** The number of calls that have begun to change what is shown. */
let callCount = 0;
let isSaving = false;
let hasLoadingFailed = false;

/**
 * Returns the element of the page with this `id`.
 *
 * @param {string} id
 * @returns {HTMLElement}
 */
export function part(id) {
  return /** @type {HTMLElement} */ (byId(id));
}

/**
 * Shows `error` below the `headline`, or takes the alert away if there is none.
 *
 * @param {string} [headline]
 * @param {unknown} [error]
 * @param {string} [advice]
 * @returns {void}
 */
export function showError(headline, error, advice = "") {
  const reason = error instanceof Error && h("pre", {}, error.message);
  const alerts = headline ? [h("div", {}, h("strong", {}, headline), " ", withCode(advice), reason)] : [];
  part("alerts").replaceChildren(...alerts);
}

/**
 * Sends `request` for the class of `owner`, and returns the reply.
 *
 * @param {object} request
 * @param {string} [owner]
 * @returns {Promise<{ prospect: Prospect | null, keys: Record<string, string> | null }>}
 */
export function decide(request, owner = shown.info.owner) {
  return callNow({ call: "decide", owner, request }, load("token"), LIMIT_MS);
}

/**
 * Loads the class again. A reply is dropped if a later call has begun meanwhile.
 *
 * @returns {Promise<void>}
 */
export async function reload() {
  if (isSaving) return;
  const number = ++callCount;

  try {
    const info = await callNow({ call: "class" });
    setLanguage(info.language);
    shown.info = info;
    emit("class");

    const reply = await decide({ preview: {} });
    if (number === callCount) show(reply);
    if (hasLoadingFailed) showError();
    hasLoadingFailed = false;
  } catch (error) {
    hasLoadingFailed = true;
    part("loading").hidden = true;
    showError(tr("marking-cannot-load"), error);
  }
}

/**
 * @param {{ prospect: Prospect | null, keys: Record<string, string> | null }} reply
 * @returns {void}
 */
function show({ prospect, keys }) {
  if (!prospect || JSON.stringify(prospect) === JSON.stringify(shown.prospect)) return;
  Object.assign(shown, { prospect, keys });
  emit("prospect");
}

/**
 * Returns the class as `proposal` would leave it, or null if the server does not say. The page takes
 * no other decision meanwhile.
 *
 * @param {Proposal} proposal
 * @returns {Promise<Prospect | null>}
 */
export async function foresee(proposal) {
  setSaving(true);
  try {
    return (await decide({ preview: proposal })).prospect;
  } catch {
    // Saving reports a refusal, and waits for a server that is away.
    return null;
  } finally {
    setSaving(false);
  }
}

/**
 * Saves `proposal`, however long the server is away. The page takes no other decision meanwhile.
 *
 * @param {Proposal} proposal
 * @param {string} [owner]
 * @returns {Promise<void>}
 */
export async function save(proposal, owner = shown.info.owner) {
  if (isSaving) return;
  // If the decision is sent again, it may itself be what has changed.
  store("decision", { proposal: { ...proposal, decided: undefined }, owner });
  setSaving(true);
  callCount++;

  const refusal = (await findConflict(proposal)) ?? (await keepSending(proposal, owner));
  store("decision", null);
  setSaving(false);

  showError(refusal ? tr("decide-not-saved") : undefined, refusal);
  if (refusal) await reload();
}

/**
 * Returns a refusal if the decisions about the students of `proposal` have changed since it was made,
 * as in another tab.
 *
 * @param {Proposal} proposal
 * @returns {Promise<Error | null>}
 */
async function findConflict({ seen = {}, decided }) {
  if (decided === undefined) return null;

  // A server that is away must not keep the decision from being sent.
  const reply = await decide({ preview: {} }).catch(() => null);
  const hasChanged = reply?.prospect && listDecided(reply.prospect, Object.keys(seen)) !== decided;
  return hasChanged ? new Error(tr("marking-outdated-decision")) : null;
}

/**
 * Returns the decisions and the acceptances that `prospect` has about the students with these `ids`.
 *
 * @param {Prospect} prospect
 * @param {string[]} ids
 * @returns {string}
 */
function listDecided(prospect, ids) {
  const students = prospect.students.filter(({ id }) => ids.includes(id));
  const isAboutThem = (/** @type {Saved} */ { decision }) => students.some(({ id, team }) => id === decision.student || (team && team === decision.team));
  return JSON.stringify([prospect.decisions.filter(isAboutThem), students.map(({ accepted }) => accepted)]);
}

/**
 * @param {boolean} value
 * @returns {void}
 */
function setSaving(value) {
  isSaving = value;
  part("sections").inert = value;
  part("sections").ariaBusy = `${value}`;
}

/**
 * Sends `proposal` until the server has saved it, or has refused it. Returns the refusal.
 *
 * @param {Proposal} proposal
 * @param {string} owner
 * @returns {Promise<unknown>}
 */
async function keepSending(proposal, owner) {
  for (let failures = 0; ; failures++) {
    try {
      show(await decide({ save: proposal }, owner));
      return null;
    } catch (error) {
      const willPass = error instanceof CallError && PASSING_FAILURES.includes(error.status);
      if (!willPass) return error;
      if (failures === 0) showError(tr("decide-not-saved-yet"), error, tr("decide-keep-tab", { port: location.port || "PORT" }));
    }
    await pauseBeforeRetry(failures);
  }
}

/**
 * Loads the class, and sends the decision that the tab had not saved before a reload.
 *
 * @returns {Promise<void>}
 */
export async function start() {
  await reload();
  const unsaved = load("decision");
  if (unsaved) {
    await save(unsaved.proposal, unsaved.owner);
    await reload();
  }
}

/**
 * Returns the work of `students` and of their team mates, and the decisions about them, as a proposal
 * says that it has seen them.
 *
 * @param {Student[]} students
 * @returns {Proposal}
 */
export function listSeen(students) {
  const isConcerned = (/** @type {Student} */ other) => students.some((it) => it.id === other.id || (it.team && it.team === other.team));
  const concerned = [...shown.prospect.students.filter(isConcerned), ...students];
  const seen = Object.fromEntries(concerned.map(({ id, work }) => [id, work]));
  return { seen, decided: listDecided(shown.prospect, Object.keys(seen)) };
}

addEventListener("beforeunload", (event) => {
  if (isSaving) event.preventDefault();
});

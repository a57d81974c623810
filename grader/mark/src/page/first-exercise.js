// Opens each student at the first exercise that needs marking.

import { byId } from "./dom.js";
import { summaryOf } from "./listing.js";
import { activeCriterion, on, state } from "./state.js";

const MARGIN_PX = 12;

on("work", () => {
  // When a student is opened, the active criterion is the first that needs points.
  const exercise = activeCriterion()?.exercise;
  const section = summaryOf(exercise)?.parentElement;
  if (!section || exercise === state.work.exercises[0].id) return;

  const listing = byId("listing");
  listing.scrollTop += section.getBoundingClientRect().top - listing.getBoundingClientRect().top - MARGIN_PX;
  byId("criteria").querySelector(".active")?.scrollIntoView({ block: "nearest" });
});

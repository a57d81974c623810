// Follows what other markers and commands change, and tells the server that the page is still open.
//
// A refresh never changes whose work the keys mark. A new upload is only announced.

import { showReadError } from "./alerts.js";
import { call, callWhileClosing } from "./api.js";
import { isMoving } from "./navigation.js";
import { on, state } from "./state.js";
import { loadClass } from "./students.js";
import { updateMarks, updateResults } from "./work.js";

const STUDENT_REFRESH_MS = 3000;
const CLASS_REFRESH_MS = 30_000;

let isRefreshing = false;
/** Whether the list of students may show old progress. */
let isListStale = false;
/** The version of the class from which the open student's results were read. */
let resultsVersion;

async function refresh() {
  if (isRefreshing || isMoving()) return;
  isRefreshing = true;

  try {
    await (state.work ? refreshStudent(state.work) : call({ call: "leave" }));
    if (isListStale && !document.hidden) {
      await loadClass();
      isListStale = false;
    }
    showReadError(null);
  } catch (error) {
    if (error.status === undefined) throw error;
    showReadError(error);
  } finally {
    isRefreshing = false;
  }
}

async function refreshStudent(work) {
  const review = await call({ call: "review", student: work.student, upload: work.upload });
  if (review.version !== state.class.version) {
    // The marks are left for the next refresh, since the server may now be for another class.
    await loadClass();
  } else {
    updateMarks(review);
  }

  const isStillOpen = () => state.work === work && !isMoving();
  if (review.version === resultsVersion || review.is_replaced || !isStillOpen()) return;

  const reply = await call({ call: "student", student: work.student });
  if (isStillOpen() && reply.work.upload === work.upload) {
    resultsVersion = reply.review.version;
    updateResults(reply.work);
  }
}

setInterval(refresh, STUDENT_REFRESH_MS);
setInterval(() => (isListStale = true), CLASS_REFRESH_MS);
addEventListener("focus", refresh);
addEventListener("pagehide", () => callWhileClosing({ call: "leave" }));

on("work", () => (resultsVersion = state.review.version));

// A marker who moves on has probably finished a student.
on("others", () => (isListStale = true));

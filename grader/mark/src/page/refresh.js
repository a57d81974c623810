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

/** Loads the marks on the open `work`, and anything else that has changed with the class. */
async function refreshStudent(work) {
  const review = await call({ call: "review", student: work.student, upload: work.upload });

  const hasClassChanged = review.version !== state.class.version;
  if (hasClassChanged) {
    // The marks are left for the next refresh, since the server may now be for another class.
    await loadClass();
  } else {
    updateMarks(review);
  }

  // The server has results only for the upload that counts.
  const areResultsOutdated = review.version !== resultsVersion;
  if (areResultsOutdated && !review.is_replaced) await refreshResults(work);
}

/** Loads the automatic results of `work` again, unless the marker has left that work. */
async function refreshResults(work) {
  const isStillOpen = () => state.work === work && !isMoving();
  if (!isStillOpen()) return;

  const reply = await call({ call: "student", student: work.student });
  const isSameUpload = reply.work.upload === work.upload;
  if (isStillOpen() && isSameUpload) {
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

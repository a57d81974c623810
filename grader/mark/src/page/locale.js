// The wording of the page, in the language of its class.
//
// The server makes `messages.js` from the Fluent files `mark.LANG.ftl`.

import MESSAGES from "./messages.js";
import { load, store } from "./storage.js";

/** The attribute of an element that each `data-` attribute fills in. */
const ATTRIBUTES = { label: "aria-label", placeholder: "placeholder", title: "title" };

/** The code of the language, such as "fr". */
export let language = "";
/** The browser's variant of the language, such as "fr-CA", for dates. */
export let region = "";
/** @type {Intl.PluralRules} */
let pluralRules;
/** @type {Intl.NumberFormat} */
let numberFormat;

/**
 * Returns `value` as text. A number gets the decimal mark of the language.
 *
 * @param {number | string} value
 * @returns {string}
 */
export function formatNumber(value) {
  return typeof value === "number" ? numberFormat.format(value) : value;
}

/**
 * Formats the message `id`. The value `count` selects the singular or the plural.
 *
 * @param {string} id
 * @param {Record<string, number | string>} [values]
 * @returns {string}
 */
export function tr(id, values = {}) {
  const forms = MESSAGES[language][id];
  const template = forms[pluralRules.select(Number(values.count))] ?? forms.other;
  return template.replace(/\{\$(\w+)\}/g, (_, name) => {
    console.assert(name in values, id, name);
    return formatNumber(values[name]);
  });
}

/**
 * Returns `text` as nodes, in which the parts between backticks are code.
 *
 * @param {string} text
 * @returns {(string | HTMLElement)[]}
 */
export function withCode(text) {
  return text.split("`").map((part, at) => {
    if (at % 2 === 0) return part;

    const code = document.createElement("code");
    code.textContent = part;
    return code;
  });
}

/**
 * Switches to the language `code`, and fills in the texts that the HTML names.
 *
 * @param {string} code
 * @returns {void}
 */
export function setLanguage(code) {
  if (code === language) return;

  language = code;
  region = navigator.languages.find((tag) => codeOf(tag) === code) ?? code;
  pluralRules = new Intl.PluralRules(code);
  numberFormat = new Intl.NumberFormat(code, { useGrouping: false });
  store("language", code);

  document.documentElement.lang = code;
  for (const element of document.querySelectorAll("[data-text]")) {
    const id = element.getAttribute("data-text") ?? "";
    element.replaceChildren(...withCode(tr(id)));
  }
  for (const [name, attribute] of Object.entries(ATTRIBUTES)) {
    for (const element of document.querySelectorAll(`[data-${name}]`)) {
      const id = element.getAttribute(`data-${name}`) ?? "";
      element.setAttribute(attribute, tr(id));
    }
  }
}

/**
 * Returns the language of a tag such as "fr-CA".
 *
 * @param {string} tag
 * @returns {string}
 */
function codeOf(tag) {
  return tag.split("-")[0];
}

// An error may have to be shown before the server has named the language of the class.
const guesses = [load("language"), ...navigator.languages.map(codeOf), "en"];
setLanguage(guesses.find((code) => Object.hasOwn(MESSAGES, code)));

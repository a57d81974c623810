// ESLint's recommended rules, for modules that run in a browser.

import js from "@eslint/js";
import globals from "globals";

export default [
  js.configs.recommended,
  // A file without the extension of JavaScript would otherwise be skipped.
  { files: [() => true], languageOptions: { globals: globals.browser } },
];

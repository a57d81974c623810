// The modules that are no files of this repository.

// The server of the marking page makes this module: the text by language, ID and plural form.
declare module "*/messages.js" {
  const messages: Record<string, Record<string, Record<string, string>>>;
  export default messages;
}

// The configuration of ESLint imports these packages.
declare module "@eslint/js";
declare module "globals";

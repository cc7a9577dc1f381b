// ESLint's configuration for .ci/check-js. It rejects features that the browsers in docs/reference/limits.md lack.
// Those browsers have all of Baseline 2022. Each newer feature that is allowed here is listed with its reason.

import css from "@eslint/css";
import data from "@mdn/browser-compat-data/forLegacyNode";
import baseline from "eslint-plugin-baseline-js";
import es from "eslint-plugin-es-x";

const available = 2022;
const oldest = { chrome: 109, firefox: 115, safari: 16.4, safari_ios: 16.4 };

/** @param {any} feature */
const isSupported = (feature) =>
  Object.entries(oldest).every(([browser, version]) =>
    [feature.__compat?.support[browser]].flat().some((support) => Number.parseFloat(String(support?.version_added).replace("≤", "")) <= version),
  );

// Without types, the Baseline rule misses a call such as element.checkVisibility(). So a method is also rejected by its name, if no
// supported interface has that name. Names of one word are left out, because the console's own objects have such methods.
const members = Object.values({ ...data.api, ...data.javascript.builtins }).flatMap((owner) => Object.entries(owner));
const supported = new Set(members.flatMap(([name, feature]) => (isSupported(feature) ? [name.replace("_static", "")] : [])));
const newMethods = [...new Set(members.map(([name]) => name))].filter((name) => /^[a-z]+[A-Z][A-Za-z0-9]*$/.test(name) && !supported.has(name));
const polyfilled = ["groupBy", "toReversed", "toSorted"];

const es2022 = es.configs["flat/restrict-to-es2022"];
const iteratorRules = Object.keys(es2022.rules ?? {}).filter((rule) => rule.includes("no-iterator-prototype"));

export default [
  {
    files: ["**/*.js"],
    plugins: { baseline, ...es2022.plugins },
    settings: { "es-x": { aggressive: true } }, // finds methods by their names
    rules: {
      ...es2022.rules,
      ...Object.fromEntries(iteratorRules.map((rule) => [rule, ["error", { aggressive: false }]])), // arrays have the same names
      "es-x/no-array-prototype-findlast-findlastindex": "off", // the browsers have it
      "es-x/no-array-prototype-toreversed": "off", // polyfills.js has these four
      "es-x/no-array-prototype-tosorted": "off",
      "es-x/no-map-groupby": "off",
      "es-x/no-object-groupby": "off",
      "baseline/use-baseline": [
        "error",
        {
          available,
          includeWebApis: { preset: "heuristic" },
          includeJsBuiltins: { preset: "heuristic" },
          ignoreFeatures: [
            ...["abortsignal-any", "array-group"], // polyfills.js has them
            ...["abortsignal-timeout", "offscreen-canvas", "print", "top-level-await"], // the browsers have as much as the console uses
          ],
        },
      ],
      "no-restricted-syntax": [
        "error",
        {
          selector: `CallExpression[optional=false] > .callee[property.name=/^(${newMethods.filter((name) => !polyfilled.includes(name)).join("|")})$/]`,
          message: "A supported browser lacks this method. Add it to polyfills.js, or call it with ?.() if the page works without it.",
        },
        {
          selector: "MemberExpression[object.arguments.length=0][object.callee.property.name=/^(keys|values|entries)$/][property.name!='next']",
          message: "A supported browser lacks iterator helpers. Spread the iterator into an array first.",
        },
      ],
    },
  },
  { files: ["**/start-check.js"], languageOptions: { ecmaVersion: 5, sourceType: "script" } },
  {
    files: ["**/*.css"],
    language: "css/css",
    plugins: { css },
    rules: {
      "css/use-baseline": [
        "error",
        {
          available,
          allowAtRules: ["page"],
          allowUnits: ["cqw"],
          allowProperties: [
            ...["container-type", "outline", "page"], // the browsers have them, as they have @page and cqw
            ...["box-decoration-break", "contain-intrinsic-height", "content-visibility", "overflow-clip-margin", "text-wrap"], // only refinements
          ],
          // Firefox 115 drops a rule with :has(). A rule that people depend on needs a fallback at the end of later.css.
          allowSelectors: ["has"],
        },
      ],
    },
  },
];

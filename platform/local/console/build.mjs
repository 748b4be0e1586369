// Bundles the console: one script, one style sheet, one page, all of them files of the backend.
import { build } from "esbuild";
import { copyFileSync, mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { minify } from "terser";

const MOST_SCRIPT = 110 * 1024;
const out = fileURLToPath(new URL("../src/sightline_local/console/static/", import.meta.url));
/** uPlot attaches these to its class, so no bundler sees that the console does not use them. */
const UNUSED_OF_UPLOT = ["uPlot.join = join;", "(paths.spline  = monotoneCubic);"];

function trimUplot({ path }) {
  let contents = readFileSync(path, "utf8");
  for (const statement of UNUSED_OF_UPLOT) {
    if (!contents.includes(statement)) throw new Error(`uPlot no longer has: ${statement}`);
    contents = contents.replace(statement, "");
  }
  return { contents };
}

rmSync(out, { recursive: true, force: true });
mkdirSync(out, { recursive: true });
await build({
  entryPoints: { console: "src/main.tsx", style: "src/style/all.css" },
  outdir: out,
  bundle: true,
  minify: true,
  format: "esm",
  target: "es2022",
  jsx: "automatic",
  jsxImportSource: "preact",
  legalComments: "eof",
  logLevel: "warning",
  plugins: [{ name: "trim uPlot", setup: (plugin) => plugin.onLoad({ filter: /uPlot\.esm\.js$/ }, trimUplot) }],
});
// Terser's output compresses about 4 % better than esbuild's.
const { code } = await minify(readFileSync(`${out}console.js`, "utf8"), { module: true });
writeFileSync(`${out}console.js`, code);
const size = readdirSync(out)
  .filter((name) => name.endsWith(".js"))
  .reduce((sum, name) => sum + gzipSync(readFileSync(out + name), { level: 9 }).length, 0);
if (size > MOST_SCRIPT) {
  console.error(`error: the scripts are ${size} bytes gzipped, above the budget of ${MOST_SCRIPT}`);
  process.exit(1);
}
copyFileSync("src/icon.svg", `${out}icon.svg`);
copyFileSync("src/index.html", `${out}index.html`);

// The TypeScript compiler of `bv dev`. It builds the project in the current directory once for each line of its input.
// A response is the errors, then a line with the byte 1 and the main module, which is empty if the build failed.
"use strict";
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const path = require("node:path");

const nodeVersionMin = 20;
const errorsShownMax = 20;

class BuildError extends Error {}

function readPackage() {
  try {
    return fs.existsSync("package.json") ? JSON.parse(fs.readFileSync("package.json", "utf8").replace(/^\uFEFF/, "")) : {};
  } catch (error) {
    throw new BuildError(`package.json: ${error.message}`);
  }
}

/** The directory of an installed package. `require.resolve` would fail for packages that have only types. */
function findPackage(name) {
  for (let directory = process.cwd(); ; directory = path.dirname(directory)) {
    const candidate = path.join(directory, "node_modules", name);
    if (fs.existsSync(path.join(candidate, "package.json"))) return candidate;
    if (directory === path.dirname(directory)) return undefined;
  }
}

function checkInstalled({ dependencies, devDependencies }) {
  const missing = Object.keys({ ...dependencies, ...devDependencies }).filter((name) => !findPackage(name));
  if (missing.length > 0) throw new BuildError(`package.json: run \`npm install\`; these packages are missing: ${missing.join(", ")}`);
  if (!findPackage("typescript")) throw new BuildError("the compiler is missing: run `npm install --save-dev typescript @types/node`");
}

/** TypeScript 7 is a native program without this API. It is fast enough to be started for each build. */
function compileWithProgram(directory) {
  const options = ["--noEmitOnError", "--pretty", "false"];
  const run = spawnSync(process.execPath, [path.join(directory, "bin", "tsc"), ...options], { encoding: "utf8" });
  if (run.status !== 0) throw new BuildError(`${run.error ?? ""}${run.stdout ?? ""}${run.stderr ?? ""}`.replace(/^(\S.*?)\((\d+),(\d+)\): /gm, "$1:$2:$3: "));
}

let previous = { options: "", builder: undefined, sourceFiles: new Map() };

function compileInMemory(ts, mainModule) {
  const check = (diagnostics) => {
    const lines = diagnostics.slice(0, errorsShownMax).map(({ file, start, code, messageText }) => {
      const position = file && start !== undefined && file.getLineAndCharacterOfPosition(start);
      const place = position ? `${path.relative(".", file.fileName)}:${position.line + 1}:${position.character + 1}` : "tsconfig.json";
      return `${place}: error TS${code}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`;
    });
    if (diagnostics.length > errorsShownMax) lines.push(`and ${diagnostics.length - errorsShownMax} more errors`);
    if (lines.length > 0) throw new BuildError(lines.join("\n"));
  };
  const configHost = { ...ts.sys, onUnRecoverableConfigFileDiagnostic: (diagnostic) => check([diagnostic]) };
  const config = ts.getParsedCommandLineOfConfigFile(path.resolve("tsconfig.json"), {}, configHost);
  check(ts.getConfigFileParsingDiagnostics(config));
  const options = JSON.stringify(config.options);
  if (options !== previous.options) previous = { options, builder: undefined, sourceFiles: new Map() };
  if (!fs.existsSync(mainModule)) previous.builder = undefined;

  const host = ts.createIncrementalCompilerHost(config.options);
  const parse = host.getSourceFile;
  host.getSourceFile = (name, parsing, ...rest) => {
    const known = previous.sourceFiles.get(name);
    if (known && known.impliedNodeFormat === parsing.impliedNodeFormat && known.text === host.readFile(name)) return known;
    previous.sourceFiles.set(name, parse(name, parsing, ...rest));
    return previous.sourceFiles.get(name);
  };
  const builder = ts.createEmitAndSemanticDiagnosticsBuilderProgram(config.fileNames, config.options, host, previous.builder);
  previous.builder = builder;
  check(builder.getSyntacticDiagnostics());
  check([...builder.getOptionsDiagnostics(), ...builder.getGlobalDiagnostics(), ...builder.getSemanticDiagnostics()]);
  check(builder.emit().diagnostics);
}

function build() {
  if (Number.parseInt(process.versions.node) < nodeVersionMin)
    throw new BuildError(`a TypeScript project needs Node.js ${nodeVersionMin} or later, but this is ${process.version}`);
  const project = readPackage();
  checkInstalled(project);
  const mainModule = project.main ?? "build/main.js";
  const directory = findPackage("typescript");
  const { version, main } = JSON.parse(fs.readFileSync(path.join(directory, "package.json"), "utf8"));
  if (Number.parseInt(version) >= 7) compileWithProgram(directory);
  else compileInMemory(require(path.join(directory, main)), mainModule);
  if (!fs.existsSync(mainModule))
    throw new BuildError(`package.json: the compiler did not write ${mainModule}; set "main" to the compiled module that calls serve()`);
  return path.isAbsolute(mainModule) ? path.relative(".", mainModule) : mainModule;
}

require("node:readline").createInterface({ input: process.stdin }).on("line", () => {
  try {
    process.stdout.write(`\x01${build()}\n`);
  } catch (error) {
    const text = error instanceof BuildError ? error.message : String(error.stack);
    process.stdout.write(`${text.replace(/\x01/g, "").slice(0, 32768).trimEnd()}\n\x01\n`);
  }
});

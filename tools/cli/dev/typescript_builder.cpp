#include "tools/cli/dev/typescript_builder.hpp"

#include <filesystem>
#include <fstream>
#include <string_view>

#include "base/text/text_file.hpp"

namespace bv::tools::sdk {
std::string_view dev_compiler_script();  // compiler.cjs
}

namespace bv::tools::dev {
namespace {

constexpr std::size_t generated_file_bytes_max = std::size_t{64} << 20;
constexpr int exit_program_missing = 127;
/// Starts the last line of the compiler's response. The main module follows it, or nothing if the build failed.
constexpr std::string_view end_of_build = "\x01";

std::string sdk_path() {
  std::error_code ignored;
  const bool is_in_src = !std::filesystem::exists(sdk_file, ignored) && std::filesystem::is_directory("src", ignored);
  return std::string(is_in_src ? "src/" : "") + sdk_file;
}

/// Leaves an unchanged file alone, because editors react to every write.
result<void> install_generated(const std::string& source, const std::string& target) {
  BV_ASSIGN(const auto text, read_text_file(source, generated_file_bytes_max));
  std::error_code ignored;
  std::filesystem::remove(source, ignored);
  if (read_text_file(target, generated_file_bytes_max).value_or("") == text) return {};
  std::ofstream file(target, std::ios::binary);
  if ((file << text).flush()) return {};
  return failure(error_kind::unavailable, "file_unwritable", "cannot write the file", target);
}

}  // namespace

result<void> typescript_builder::write_sdk(source_stamps stamps, const std::string& scratch_dir) {
  std::erase_if(stamps.files, [](const auto& file) { return file.first.ends_with(".ts"); });
  std::error_code ignored;
  if (stamps == sdk_inputs_ && std::filesystem::exists(sdk_path(), ignored)) return {};
  const auto generated = scratch_dir + "/" + sdk_file;
  BV_TRY(run_step("`bv handler ts`", {.arguments = {"handler", "ts", "--config", config_, "--out", generated}}));
  BV_TRY(install_generated(generated, sdk_path()));
  sdk_inputs_ = std::move(stamps);
  return {};
}

result<std::string> typescript_builder::compile() {
  if (!compiler_ || compiler_->wait({})) {
    BV_ASSIGN(compiler_, observed_process::start(
                             {.program = "node", .arguments = {"--eval", std::string(sdk::dev_compiler_script())}}));
  }
  compiler_->send("\n");
  std::string output;
  const auto responded = compiler_->wait_for("the TypeScript compiler", [&] {
    return (output += compiler_->take_output()).find(end_of_build) != std::string::npos;
  });
  if (!responded) {
    const bool is_missing = compiler_->wait({}) == processes::process_end{exit_program_missing, 0};
    compiler_.reset();
    if (is_missing)
      return failure(error_kind::unavailable, "nodejs_missing",
                     "a TypeScript project needs Node.js 20 or later, but there is no `node` in PATH");
    return failure(error_kind::unavailable, "step_failed", output + responded.error().message + "\n");
  }
  const auto end = output.find(end_of_build), start = end + end_of_build.size();
  auto main_module = output.substr(start, output.find('\n', start) - start);
  if (main_module.empty()) return failure(error_kind::invalid, "step_failed", output.substr(0, end));
  return main_module;
}

result<std::string> typescript_builder::build(const typescript_handler& handler, const source_stamps& stamps,
                                              const std::string& scratch_dir) {
  BV_TRY(write_sdk(stamps, scratch_dir));
  BV_ASSIGN(auto main_module, compile());
  // Also without a manifest in the config: this finds errors in the top level of the modules.
  const auto generated = scratch_dir + "/manifest.json";
  BV_TRY(
      run_step("the handler's `--write-manifest`",
               {.program = "node", .arguments = {"--enable-source-maps", main_module, "--write-manifest", generated}},
               handler_start_timeout));
  if (handler.manifest.empty()) return main_module;
  if (std::error_code ignored; !std::filesystem::exists(generated, ignored))
    return failure(error_kind::invalid, "step_failed", main_module + ": the program ended without calling serve()\n");
  BV_TRY(install_generated(generated, handler.manifest));
  return main_module;
}

}  // namespace bv::tools::dev

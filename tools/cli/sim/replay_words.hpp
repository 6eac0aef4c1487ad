// The commands that reports print, in a form that can be pasted into a shell.
#pragma once

#include <string>
#include <string_view>

#include "base/text/shell_word.hpp"
#include "base/text/split.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "tools/cli/sim/user_code.hpp"

namespace bv::tools {

/// The path as one word that is not read as an option.
inline std::string path_word(const std::string& path) {
  constexpr std::string_view plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./";
  const auto word = path.starts_with('-') ? "./" + path : path;
  return word.find_first_not_of(plain) == word.npos ? word : shell_word(word);
}

/// ` --apps LIST` if the user has chosen applications.
inline std::string apps_words(const domain_list& hosted) {
  const auto& choice = app_choice_of(*hosted);
  if (!choice.is_explicit) return {};
  return " --apps " + (choice.on.empty() ? "none" : join(choice.on, ","));
}

/// ` --config FILE --lua FILE …`
inline std::string code_words(const user_code& code) {
  auto words = code.config_file.empty() ? "" : " --config " + path_word(code.config_file);
  for (const auto& file : code.lua_files) words.append(" --lua ").append(path_word(file));
  return words;
}

/// `PROGRAM sim run SCENARIO --config FILE --lua FILE …`
inline std::string sim_run_words(const std::string& program, const std::string& scenario, const user_code& code) {
  return path_word(program) + " sim run " + path_word(scenario) + code_words(code);
}

/// `PROGRAM repl --sim SCENARIO --config FILE --lua FILE … --to-violation`
inline std::string inspect_words(const std::string& program, const std::string& scenario, const user_code& code) {
  return path_word(program) + " repl --sim " + path_word(scenario) + code_words(code) + " --to-violation";
}

/// The REPL cannot plant a mutant, and would not survive a run that crashes or hangs.
inline bool can_inspect(std::string_view invariant, std::string_view planted) {
  return planted.empty() && invariant != "crashes" && invariant != "ends";
}

}  // namespace bv::tools

// The commands that reports print, in a form that can be pasted into a shell.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/text/shell_word.hpp"
#include "base/text/split.hpp"
#include "sagas/engine/apps/app_choice.hpp"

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

/// `PROGRAM sim run SCENARIO --lua FILE …`
inline std::string sim_run_words(const std::string& program, const std::string& scenario,
                                 const std::vector<std::string>& lua_files) {
  auto command = path_word(program) + " sim run " + path_word(scenario);
  for (const auto& file : lua_files) command.append(" --lua ").append(path_word(file));
  return command;
}

}  // namespace bv::tools

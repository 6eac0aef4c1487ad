#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace bv::tools {

/// Texts by their paths in a project.
using project_files = std::map<std::string, std::string>;

enum class project_language { cpp, lua, typescript };

struct project_wish {
  std::string name;               ///< of the program; its namespace has _ for -
  std::uint64_t contract_id = 0;  ///< drawn: no two contracts of the world have one
  std::string git_url = {};       ///< of the platform's sources; empty: it is installed
  std::string git_revision = "main";
  project_language language = project_language::cpp;
};

/// Errors: `bad_name`, `bad_git`.
result<project_files> make_project(const project_wish& wish);

/// Into a folder that is new, or empty but for hidden files; nothing is overwritten. Errors: `folder_not_empty`,
/// `file_unwritable`.
result<void> write_project(const project_files& files, const std::filesystem::path& folder);

/// What is in the subdirectories of tools/cli/new, kept in the program.
project_files template_files();
/// tools/cli/library/bitvelocity.wrap, likewise.
extern const std::string_view wrap_text;

}  // namespace bv::tools

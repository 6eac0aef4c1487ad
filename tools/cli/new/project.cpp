#include "tools/cli/new/project.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

namespace bv::tools {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t name_bytes_max = 40;

/// What can't be a namespace beside the standard headers, a target of Meson or a file in the build folder.
constexpr std::string_view taken_names =
    " alignas alignof and asm auto bool break case catch char class concept const continue default delete do double "
    "else"
    " enum explicit export extern false float for friend goto if inline int long mutable namespace new not operator or"
    " private protected public register requires return short signed sizeof static struct switch template this throw "
    "true"
    " try typedef typename union unsigned using virtual void volatile while xor"
    " abort abs access alarm clock close div exit free index link linux log main pause pipe raise rand random read "
    "remove"
    " rename round select signal sleep std sync system tee time unix wait write"
    " all benchmark clean coverage dist install reconfigure test uninstall"
    " capnp card contracts doctest kj parts rules subprojects tl ";
/// In every language, the name is that of a domain.
constexpr std::string_view taken_domain_names = " bv identity post webhooks ";

std::string replaced(std::string text, std::string_view what, std::string_view with) {
  for (auto at = text.find(what); at != text.npos; at = text.find(what, at + with.size()))
    text.replace(at, what.size(), with);
  return text;
}

result<void> check_name(const std::string& name, project_language language) {
  const auto letter = [](char c) { return c >= 'a' && c <= 'z'; };
  const auto allowed = [&](char c) { return letter(c) || (c >= '0' && c <= '9') || c == '_' || c == '-'; };
  if (name.empty() || name.size() > name_bytes_max || !letter(name.front()) || !std::ranges::all_of(name, allowed))
    return failure(error_kind::invalid, "bad_name",
                   fmt::format("a project name must have at most {} of a-z, 0-9, - and _, and begin with a letter",
                               name_bytes_max),
                   name);
  const auto is_in = [&](std::string_view names) { return names.find(" " + name + " ") != names.npos; };
  if (is_in(taken_domain_names) ||
      (language == project_language::cpp && (is_in(taken_names) || name.starts_with("meson-"))))
    return failure(error_kind::invalid, "bad_name",
                   "this name is reserved by C++, Meson or the platform: choose another, such as my-" + name, name);
  return {};
}

}  // namespace

result<project_files> make_project(const project_wish& wish) {
  BV_TRY(check_name(wish.name, wish.language));
  if ((wish.git_url + wish.git_revision).find_first_of("\r\n") != std::string::npos)
    return failure(error_kind::invalid, "bad_git", "the Git URL and the revision must not contain line breaks");
  const auto in_code = replaced(wish.name, "-", "_");
  const std::string_view directory = wish.language == project_language::cpp   ? "template/"
                                     : wish.language == project_language::lua ? "lua/"
                                                                              : "typescript/";
  project_files made;
  for (auto& [whole_path, text] : template_files()) {
    if (!whole_path.starts_with(directory)) continue;
    const auto path = whole_path.substr(directory.size());
    const bool is_code = path.ends_with("pp") || path.ends_with(".capnp") || path.ends_with(".lua");
    auto own = replaced(std::move(text), "{\"my_project\"", "{\"" + wish.name + "\"");
    for (const std::uint64_t file : {1U, 2U})  // `capnp id` also sets the highest bit
      own = replaced(std::move(own), fmt::format("@0xe7a1c0de0000000{};", file),
                     fmt::format("@0x{:016x};", (wish.contract_id + file - 1) | (std::uint64_t{1} << 63)));
#ifndef BV_WITH_DEVICES
    // This program would reject the table.
    if (const auto table = own.find("\n[ingestion]"); table != own.npos)
      own.erase(table, own.find("\n\n", table) + 1 - table);
#endif
    const bool is_hidden = path == "gitignore" || path == "luarc.json";
    made[is_hidden ? "." + path : path] = replaced(std::move(own), "my_project", is_code ? in_code : wish.name);
  }
  if (!wish.git_url.empty())
    made["subprojects/bitvelocity.wrap"] =
        replaced(replaced(std::string(wrap_text), "revision = main", "revision = " + wish.git_revision),
                 "URL-OF-THE-REPOSITORY", wish.git_url);
  return made;
}

result<void> write_project(const project_files& files, const fs::path& folder) {
  std::error_code problem;
  for (const auto& there : fs::directory_iterator(folder, problem))
    if (const auto name = there.path().filename().string(); !name.starts_with('.') || files.contains(name))
      return failure(error_kind::conflict, "folder_not_empty",
                     "it already contains " + name + ": specify a new or empty directory", folder.string());
  for (const auto& [name, text] : files) {
    const auto path = folder / name;
    fs::create_directories(path.parent_path(), problem);
    std::ofstream file(path, std::ios::binary);
    if (!(file << text).flush())
      return failure(error_kind::unavailable, "file_unwritable", problem ? problem.message() : "can't write it",
                     path.string());
  }
  return {};
}

}  // namespace bv::tools

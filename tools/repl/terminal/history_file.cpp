// One entry a line; a line break in it is `\n`, a backslash `\\`.
#include "tools/repl/terminal/history_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

namespace bv::repl {
namespace {

namespace fs = std::filesystem;

std::string as_line(std::string_view entry) {
  std::string line;
  for (const char c : entry) {
    if (c == '\n')
      line += "\\n";
    else if (c == '\\')
      line += "\\\\";
    else
      line.push_back(c);
  }
  return line + "\n";
}

std::string from_line(std::string_view line) {
  std::string entry;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const bool escaped = line[i] == '\\' && i + 1 < line.size();
    if (escaped) ++i;
    entry.push_back(escaped && line[i] == 'n' ? '\n' : line[i]);
  }
  return entry;
}

result<void> write_private(const std::string& path, const std::string& text, int flags) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC | flags, 0600);
  const bool written = file >= 0 && ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  const int why = errno;
  if (file >= 0) ::close(file);
  if (written) return {};
  return failure(error_kind::unavailable, "history_unwritable",
                 std::string("cannot save the history: ") + std::strerror(why), path);
}

}  // namespace

std::string history_path(const char* xdg_state_home, const char* home) {
  // The specification: relative paths are to be ignored.
  if (xdg_state_home && *xdg_state_home == '/') return std::string(xdg_state_home) + "/bv/history";
  return home && *home == '/' ? std::string(home) + "/.local/state/bv/history" : std::string();
}

std::vector<std::string> history_file::load() const {
  std::ifstream in(path_);
  std::vector<std::string> all;
  for (std::string line; std::getline(in, line);) all.push_back(from_line(line));
  if (all.size() <= entries_max) return all;
  const bool long_enough = all.size() >= 2 * entries_max;
  all.erase(all.begin(), all.end() - entries_max);
  if (!long_enough) return all;
  std::string kept;
  for (const auto& entry : all) kept += as_line(entry);
  const auto fresh = path_ + "." + std::to_string(::getpid());
  std::error_code ignored;  // if it can't be cut, it is read all the same
  if (write_private(fresh, kept, O_TRUNC)) fs::rename(fresh, path_, ignored);
  return all;
}

result<void> history_file::append(std::string_view entry) const {
  if (path_.empty() || entry.empty() || entry.front() == ' ' || entry.size() > entry_size_bytes_max) return {};
  std::error_code problem;
  const auto folder = fs::path(path_).parent_path();
  if (fs::create_directories(folder, problem)) fs::permissions(folder, fs::perms::owner_all, problem);
  return write_private(path_, as_line(entry), O_APPEND);
}

}  // namespace bv::repl

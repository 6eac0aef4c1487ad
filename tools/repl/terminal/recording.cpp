#include "tools/repl/terminal/recording.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace bv::repl {
namespace {

result<void> write_to(const std::string& path, const std::string& text, int flags) {
  const int file = ::open(path.c_str(), O_WRONLY | O_CLOEXEC | flags, 0644);
  const bool written = file >= 0 && ::write(file, text.data(), text.size()) == static_cast<ssize_t>(text.size());
  const int why = errno;
  if (file >= 0) ::close(file);
  if (written) return {};
  if (why == EEXIST)
    return failure(error_kind::conflict, "file_exists", "the file already exists: choose a new name", path);
  return failure(error_kind::unavailable, "file_unwritable", std::strerror(why), path);
}

/// What a script can expect to happen again: an answer of the
/// node, not a slip of whoever typed, nor what the network did.
bool is_refusal(const error& of) {
  constexpr std::string_view others[] = {"script_failed",      "script_limit",     "interrupted",
                                         "expectation_failed", "node_unreachable", "connection_lost"};
  return std::ranges::find(others, of.code) == std::end(others);
}

std::string as_comment(std::string_view text) {
  std::string lines = "-- ";
  for (const char c : text) c == '\n' ? lines.append("\n-- ") : lines.append(1, c);
  return lines;
}

}  // namespace

std::string as_script(std::string_view chunk, const chunk_outcome& how) {
  // A comment at its end would take what comes behind it along.
  const std::string text = std::string(chunk) + (chunk.find("--") == chunk.npos ? "" : "\n");
  if (!how.failed) return how.expression ? "print(" + text + ")\n" : std::string(chunk) + "\n";
  if (!is_refusal(*how.failed)) return as_comment(std::string(chunk) + "\nended with " + how.failed->code) + "\n";
  return "expect_error(\"" + how.failed->code + "\", function() " + (how.expression ? "return " : "") + text +
         " end)\n";
}

result<recording> recording::begin(const std::string& path) {
  BV_TRY(write_to(path, "-- Recorded by bv repl; replay it with: bv repl " + path + "\n", O_CREAT | O_EXCL));
  return recording(path);
}

result<void> recording::add(std::string_view chunk, const chunk_outcome& how) const {
  return write_to(path_, as_script(chunk, how), O_APPEND);
}

}  // namespace bv::repl

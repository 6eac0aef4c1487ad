// editline(3). The library reads a key by calling us (EL_GETCFN): so we can wait for
// signals and news at the same time, and nothing of ours runs in a handler of signals.
#include "tools/repl/terminal/line_editor.hpp"

#include <histedit.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cwchar>
#include <utility>

#include "base/schema/validation.hpp"
#include "protocols/command_line/text/plain_text.hpp"
#include "protocols/command_line/text/render.hpp"
#include "protocols/command_line/text/table.hpp"
#include "protocols/command_line/text/utf8_meanwhile.hpp"
#include "tools/repl/terminal/colouring.hpp"

namespace bv::repl {
namespace {

constexpr int between_news_ms = 250;
constexpr std::size_t candidates_shown_max = 30;

/// Each with its doc, as far as the line goes.
std::string listing(const std::vector<candidate>& all, const display& on) {
  const auto shown = std::min(all.size(), candidates_shown_max);
  std::size_t names = 0;
  for (std::size_t i = 0; i < shown; ++i) names = std::max(names, width_of(harmless(all[i].text)));
  std::string out;
  for (std::size_t i = 0; i < shown; ++i) {
    const auto name = padded(harmless(all[i].text), all[i].doc.empty() ? 0 : names);
    const auto room = on.width > names + 4 ? on.width - names - 4 : 0;
    out.append("  ").append(styled(cut(name, on.width - 2), style::name, on.colours));
    if (!all[i].doc.empty()) out.append("  ").append(styled(cut(harmless(all[i].doc), room), style::faint, on.colours));
    out += "\n";
  }
  if (shown < all.size()) out.append("  … and ").append(std::to_string(all.size() - shown)).append(" more\n");
  return out;
}

}  // namespace

struct line_editor::parts {
  terminal_signals& signals;
  history_file kept;
  EditLine* editor = nullptr;
  History* history = nullptr;
  const line_question* asked = nullptr;  ///< while read() runs
  bool cancelled = false;
  bool complained = false;  ///< of the history's file: once is enough

  static parts& of(EditLine* editor) {
    void* mine = nullptr;
    ::el_get(editor, EL_CLIENTDATA, &mine);
    return *static_cast<parts*>(mine);
  }

  /// Above the line that is being typed, which is drawn anew below.
  void show_above(const std::string& text) {
    std::printf("\r\033[K%s", text.c_str());
    std::fflush(stdout);
    ::el_set(editor, EL_REFRESH);
  }

  /// One character of UTF-8. 0: there is no more.
  int read_character(wchar_t* to) {
    std::mbstate_t state{};
    for (char byte = 0; ::read(STDIN_FILENO, &byte, 1) == 1;) {
      const auto size = std::mbrtowc(to, &byte, 1, &state);
      if (size == static_cast<std::size_t>(-2)) continue;
      if (size == static_cast<std::size_t>(-1)) *to = L'\uFFFD';
      return 1;
    }
    return 0;
  }

  /// Draws the line once more, in colours. The library, which knows
  /// nothing of it, finds the same characters in the same cells.
  void paint() const {
    const auto on = display_of(STDOUT_FILENO, std::getenv("NO_COLOR"));
    const auto* line = ::el_line(editor);
    const std::string typed(line->buffer, static_cast<std::size_t>(line->lastchar - line->buffer));
    const auto prompt = width_of(asked->prompt);
    const bool one_row = prompt + width_of(typed) < on.width;
    if (!on.colours || typed.empty() || !one_row || harmless(typed) != typed) return;
    const auto text = coloured(std::string(asked->before) + typed, asked->before.size());
    std::printf("\0337\r\033[%zuC%s\0338", prompt, text.c_str());  // the cursor is kept and put back
    std::fflush(stdout);
  }

  int wait_for_character(wchar_t* to) {
    pollfd waiting[2] = {{STDIN_FILENO, POLLIN, 0}, {signals.file_descriptor(), POLLIN, 0}};
    if (::poll(waiting, 1, 0) == 0) paint();  // not for what is pasted
    while (true) {
      const int ready = ::poll(waiting, 2, asked->news ? between_news_ms : -1);
      if (ready == 0)
        if (const auto told = asked->news()) show_above(*told + "\n");
      if (ready <= 0) continue;
      if (waiting[1].revents != 0) {
        const auto came = signals.next();
        if (came == terminal_signals::signal::resize) ::el_resize(editor);
        if (came == terminal_signals::signal::end) return 0;
        if (came != terminal_signals::signal::interrupt) continue;
        cancelled = true;
        return -1;
      }
      return read_character(to);
    }
  }

  unsigned char complete() {
    const auto* line = ::el_line(editor);
    const std::string_view typed(line->buffer, static_cast<std::size_t>(line->lastchar - line->buffer));
    const auto at = static_cast<std::size_t>(line->cursor - line->buffer);
    const auto found = asked->complete(std::string(asked->before) + std::string(typed), asked->before.size() + at);
    if (found.candidates.empty() || found.from < asked->before.size()) return CC_REFRESH_BEEP;
    const auto from = found.from - asked->before.size();
    const auto replaced = typed.substr(from, at - from);
    const auto text = common_text(found, replaced, typed.substr(at));
    if (text.empty()) {
      // Below the whole line, which may take several.
      std::printf("\n%s", listing(found.candidates, display_of(STDOUT_FILENO, std::getenv("NO_COLOR"))).c_str());
      std::fflush(stdout);
      ::el_set(editor, EL_REFRESH);
      return CC_NORM;
    }
    ::el_deletestr(editor, static_cast<int>(schema::characters(replaced)));
    return ::el_insertstr(editor, text.c_str()) == 0 ? CC_REFRESH : CC_ERROR;
  }
};

line_editor::line_editor(terminal_signals& signals, history_file history)
    : parts_(new parts{signals, std::move(history)}) {
  const utf8_meanwhile reading;
  auto& with = *parts_;
  with.editor = ::el_init("bv", stdin, stdout, stderr);
  with.history = ::history_init();
  HistEvent ignored;
  ::history(with.history, &ignored, H_SETSIZE, static_cast<int>(history_file::entries_max));
  ::history(with.history, &ignored, H_SETUNIQUE, 1);
  for (const auto& entry : with.kept.load()) ::history(with.history, &ignored, H_ENTER, entry.c_str());

  ::el_set(with.editor, EL_CLIENTDATA, &with);
  ::el_set(with.editor, EL_EDITOR, "emacs");
  ::el_set(with.editor, EL_SIGNAL, 0);
  ::el_set(with.editor, EL_HIST, ::history, with.history);
  ::el_set(
      with.editor, EL_GETCFN, +[](EditLine* editor, wchar_t* to) { return parts::of(editor).wait_for_character(to); });
  ::el_set(
      with.editor, EL_PROMPT,
      +[](EditLine* editor) { return const_cast<char*>(parts::of(editor).asked->prompt.c_str()); });
  ::el_set(
      with.editor, EL_ADDFN, "bv-complete", "what could stand here",
      +[](EditLine* editor, int) -> unsigned char { return parts::of(editor).complete(); });
  for (const auto& [key, function] : {std::pair{"^I", "bv-complete"},
                                      {"^R", "em-inc-search-prev"},
                                      {"\\e[1;5C", "em-next-word"},
                                      {"\\e[1;5D", "ed-prev-word"}})
    ::el_set(with.editor, EL_BIND, key, function, nullptr);
  ::el_source(with.editor, nullptr);  // the user's own ~/.editrc comes last
}

line_editor::~line_editor() {
  ::el_end(parts_->editor);
  ::history_end(parts_->history);
}

typed_line line_editor::read(const line_question& what) {
  const utf8_meanwhile reading;
  auto& with = *parts_;
  while (with.signals.next() != terminal_signals::signal::none) {
  }
  if (with.signals.is_to_end()) return {typed_line::how::ended};
  with.asked = &what;
  with.cancelled = false;
  int size = 0;
  const char* line = ::el_gets(with.editor, &size);
  with.asked = nullptr;
  if (with.cancelled) std::printf("^C\n");
  if (with.cancelled) return {typed_line::how::cancelled};
  if (!line || size <= 0) {
    std::printf("\n");
    return {typed_line::how::ended};
  }
  std::string text(line, static_cast<std::size_t>(size));
  if (text.ends_with('\n')) text.pop_back();
  return {typed_line::how::entered, std::move(text)};
}

void line_editor::remember(std::string_view chunk) {
  if (chunk.starts_with(' ')) return;
  HistEvent ignored;
  ::history(parts_->history, &ignored, H_ENTER, std::string(chunk).c_str());
  const auto kept = parts_->kept.append(chunk);
  if (!kept && !std::exchange(parts_->complained, true)) std::fprintf(stderr, "%s\n", describe(kept.error()).c_str());
}

}  // namespace bv::repl

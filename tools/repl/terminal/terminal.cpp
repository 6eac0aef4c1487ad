#include "tools/repl/terminal/terminal.hpp"

#include <unistd.h>

#include <cstdio>
#include <cstdlib>

#include "tools/repl/terminal/line_editor.hpp"

namespace bv::repl {

result<void> run_terminal(const terminal_options& options) {
  terminal_signals signals;
  line_editor editor(signals, history_file(history_path(std::getenv("XDG_STATE_HOME"), std::getenv("HOME"))));
  conversation talk(
      editor,
      {.connect = options.connect,
       .write =
           [](std::string_view text) {
             std::fwrite(text.data(), 1, text.size(), stdout);
             std::fflush(stdout);
           },
       .how_to_show = [] { return display_of(STDOUT_FILENO, std::getenv("NO_COLOR")); },
       .on_interrupt = [&](std::function<void()> interrupted) { return signals.on_interrupt(std::move(interrupted)); }},
      options.session);
  BV_TRY(talk.connect(options.address));
  std::printf("%s, as %s. Type :help for help; TAB completes, Ctrl-D exits.\n", options.address.c_str(),
              options.uses_token ? "the token's principal" : options.session.principal.c_str());
  talk.run();
  return {};
}

}  // namespace bv::repl

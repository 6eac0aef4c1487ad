#include "tools/repl/terminal/conversation.hpp"

#include <boost/json.hpp>
#include <chrono>
#include <utility>

#include "base/schema/nearest.hpp"
#include "protocols/command_line/text/plain_text.hpp"
#include "protocols/command_line/text/table.hpp"
#include "tools/repl/simulated/scenario_recording.hpp"
#include "tools/repl/terminal/lua_meaning.hpp"

namespace bv::repl {
namespace {

std::string_view trimmed(std::string_view text) {
  const auto first = text.find_first_not_of(" \t\r\n");
  return first == text.npos ? std::string_view() : text.substr(first, text.find_last_not_of(" \t\r\n") - first + 1);
}

/// The chunk of `:time CHUNK`; else what is there.
std::string_view lua_in(std::string_view chunk) {
  const auto text = trimmed(chunk);
  return text.starts_with(":time ") ? text.substr(6) : text;
}

std::string duration_text(std::chrono::nanoseconds took) {
  const double ms = std::chrono::duration<double, std::milli>(took).count();
  char text[32];
  std::snprintf(text, sizeof text, ms < 1000 ? "%.2f ms" : "%.2f s", ms < 1000 ? ms : ms / 1000);
  return text;
}

std::string meta_help() {
  std::string text;
  for (const auto& word : meta_commands()) text += "\n  :" + padded(std::string(word.name), 9) + std::string(word.doc);
  return text + "\n  TAB completes, Ctrl-C cancels the current command or input, Ctrl-D exits.";
}

}  // namespace

struct conversation::connected {
  watched_client node;
  session lua;
  std::unique_ptr<scenario_recording> staged;  ///< what is done as a scenario, if that is wanted

  connected(std::unique_ptr<rpc::node_client> with, const session_options& how)
      : node(std::move(with), how.principal), lua(node, how) {}
};

conversation::conversation(line_source& typist, surrounding_terminal around, session_options how)
    : typist_(typist), around_(std::move(around)), how_([&] {
        how.print = [this](const std::vector<boost::json::value>& values) {
          auto on = around_.how_to_show();
          on.json = json_;
          around_.write(printed(values, on));
        };
        return std::move(how);
      }()) {}

conversation::~conversation() = default;

result<void> conversation::connect(const std::string& address) {
  BV_ASSIGN(auto node, around_.connect(address, [this](std::string_view text) { hear(text); }));
  now_ = std::make_unique<connected>(std::move(node), how_);
  actors_.clear();
  return {};
}

void conversation::say(std::string_view text, bool failed) const {
  const auto on = around_.how_to_show();
  around_.write(styled(harmless(text, line_breaks::kept), failed ? style::bad : style::faint, on.colours) + "\n");
}

completion conversation::complete(std::string_view chunk, std::size_t cursor) const {
  return repl::complete(chunk, cursor,
                        {.aggregates = now_->node.aggregates(),
                         .queries = now_->node.queries(),
                         .globals = now_->lua.globals(),
                         .actors = actors_,
                         .ids = [this](std::string_view type) { return now_->lua.ids_seen(type); }});
}

void conversation::hear(std::string_view text) {
  const std::lock_guard lock(guard_);
  if (typing_)
    heard_.append(heard_.empty() ? "" : "\n").append(text);
  else
    say(text);
}

void conversation::set_typing(bool now) {
  const std::lock_guard lock(guard_);
  typing_ = now;
  if (!now && !heard_.empty()) say(std::exchange(heard_, {}));
}

std::optional<std::string> conversation::news() {
  const std::lock_guard lock(guard_);
  if (heard_.empty()) return {};
  return styled(harmless(std::exchange(heard_, {}), line_breaks::kept), style::faint, around_.how_to_show().colours);
}

/// Lines until they are whole. Nothing: there is no more.
std::optional<std::string> conversation::read_chunk() {
  std::string chunk;
  while (true) {
    set_typing(true);
    const auto line =
        typist_.read({.prompt = chunk.empty() ? "bv> " : "..> ",
                      .before = chunk,
                      .complete = [this](std::string_view text, std::size_t cursor) { return complete(text, cursor); },
                      .news = [this] { return news(); }});
    set_typing(false);
    if (line.of == typed_line::how::ended && chunk.empty()) return {};
    if (line.of != typed_line::how::entered) {
      chunk.clear();
      continue;
    }
    chunk += line.text;
    const auto lua = lua_in(chunk);
    if (lua.empty()) {
      chunk.clear();
    } else if (lua.starts_with(':') || !now_->lua.wants_more(lua)) {
      return chunk;
    } else {
      chunk += "\n";
    }
  }
}

void conversation::run() {
  while (auto chunk = read_chunk()) {
    typist_.remember(*chunk);
    const auto text = trimmed(*chunk);
    if (!text.starts_with(':'))
      evaluate_and_record(std::string(text));
    else if (!obey(text.substr(1)))
      return;
  }
}

void conversation::evaluate_and_record(const std::string& chunk) {
  const auto outcome = evaluate(chunk);
  if (!recorded_) return;
  // Whatever can stand as an argument is an expression; then only the bracket is missing.
  const auto written = recorded_->add(
      chunk, {.expression = now_->lua.wants_more("print(" + chunk), .failed = outcome ? nullptr : &outcome.error()});
  if (written) return;
  say("the recording ends here: " + describe(written.error()), true);
  recorded_.reset();
}

result<void> conversation::evaluate(const std::string& chunk) {
  const auto outcome = [&] {
    const auto until_done = around_.on_interrupt([this] { now_->lua.interrupt(); });
    return now_->lua.evaluate(chunk);
  }();
  if (!outcome && outcome.error().code == "interrupted")
    say("\ninterrupted");  // the terminal has shown ^C
  else if (!outcome)
    say(describe(outcome.error()), true);
  if (outcome) {
    vocabulary words{.aggregates = now_->node.aggregates(),
                     .queries = now_->node.queries(),
                     .globals = {},
                     .actors = std::move(actors_),
                     .ids = {}};
    learn_actors(chunk, words);
    actors_ = std::move(words.actors);
  }
  return outcome;
}

void conversation::evaluate_in_time(const std::string& chunk) {
  const auto begin = std::chrono::steady_clock::now();
  evaluate_and_record(chunk);
  say("took " + duration_text(std::chrono::steady_clock::now() - begin));
}

void conversation::record_scenario(const std::string& path) {
  if (how_.time) return say("this world has a scenario already", true);
  if (!how_.hosted) return say("this program has no simulator", true);
  auto begun = scenario_recording::begin(path, now_->node, how_.hosted);
  if (!begun) return say(describe(begun.error()), true);
  now_->staged = *std::move(begun);
  say("recording a scenario: " + path + " is written on :record off");
}

void conversation::end_scenario() {
  const auto ended = std::exchange(now_->staged, nullptr);
  const auto told = ended->end();
  if (!told) return say(describe(told.error()), true);
  for (const auto& line : *told) say(line);
}

void conversation::record_to(const std::string& path) {
  constexpr std::string_view as_scenario = "--scenario ";
  if (path.starts_with(as_scenario)) return record_scenario(std::string(trimmed(path.substr(as_scenario.size()))));
  if (path == "off" && now_->staged) return end_scenario();
  if (path.empty())
    return say(recorded_ ? "recording to " + recorded_->path()
                         : "start with :record FILE or :record --scenario FILE.toml; stop with :record off");
  if (path == "off") {
    say(recorded_ ? recorded_->path() + " is complete; run it with: bv repl " + recorded_->path()
                  : "nothing is being recorded");
    return recorded_.reset();
  }
  auto begun = recording::begin(path);
  if (!begun) return say(describe(begun.error()), true);
  recorded_.emplace(*std::move(begun));
  say("recording input to " + path + " until :record off");
}

bool conversation::obey(std::string_view line) {
  const auto name = line.substr(0, line.find_first_of(" \t"));
  const std::string argument(trimmed(line.substr(name.size())));
  if (name == "quit") return false;
  if (const auto word = std::ranges::find(builtins(), argument, &known_word::name);
      name == "help" && word != builtins().end()) {
    say(word->doc);
  } else if (name == "help") {
    (void)evaluate(argument.empty() ? "help()" : "help(" + boost::json::serialize(boost::json::string(argument)) + ")");
    if (argument.empty()) say(meta_help());
  } else if (name == "time" && !argument.empty()) {
    evaluate_in_time(argument);
  } else if (name == "json" && (argument == "on" || argument == "off")) {
    json_ = argument == "on";
  } else if (name == "record") {
    record_to(argument);
  } else if (name == "connect" && !argument.empty()) {
    const auto there = connect(argument);
    there ? say("connected to " + argument) : say(describe(there.error()), true);
  } else {
    std::vector<std::string_view> known;
    for (const auto& word : meta_commands()) known.push_back(word.name);
    const auto near = schema::nearest_name(name, known);
    if (near == name)
      say(":" + std::string(name) +
              " needs an argument: " + std::string(std::ranges::find(meta_commands(), name, &known_word::name)->doc),
          true);
    else
      say("there is no :" + std::string(name) +
              (near.empty() ? "; :help lists the commands" : "; did you mean :" + std::string(near) + "?"),
          true);
  }
  return true;
}

std::string printed(const std::vector<boost::json::value>& values, const display& on) {
  std::string out;
  for (const auto& value : values) {
    const auto text = to_text(value, on);
    const bool beside = !out.empty() && out.find('\n') == out.npos && text.find('\n') == text.npos && !on.json;
    out.append(out.empty() ? "" : beside ? "\t" : "\n").append(text);
  }
  return out + "\n";
}

}  // namespace bv::repl

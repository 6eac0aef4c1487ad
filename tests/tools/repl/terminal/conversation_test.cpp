// covers: tools/repl/terminal/recording.cpp
#include "tools/repl/terminal/conversation.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <boost/json.hpp>
#include <deque>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/tools/repl/terminal/fake_node.hpp"

namespace repl_terminal_tests {

using namespace bv;
using namespace bv::repl;

namespace {

/// Types what a test has written down.
struct written_lines final : line_source {
  std::deque<typed_line> lines;
  std::vector<std::string> prompts, remembered;
  std::string told;  ///< news
  std::function<void()> while_typing;

  typed_line read(const line_question& what) override {
    prompts.push_back(what.prompt);
    if (while_typing) while_typing();
    told += what.news().value_or("");
    if (lines.empty()) return {typed_line::how::ended};
    auto next = lines.front();
    lines.pop_front();
    return next;
  }
  void remember(std::string_view chunk) override { remembered.emplace_back(chunk); }
};

struct talk {
  written_lines typist;
  std::shared_ptr<repl::test::fake_node::told> node = std::make_shared<repl::test::fake_node::told>();
  std::string screen;
  std::vector<std::string> addresses;
  std::function<void(std::string_view)> tell;

  /// What the terminal shows after these lines; ^C cancels one.
  std::string after(std::initializer_list<const char*> lines) {
    for (const std::string line : lines)
      typist.lines.push_back(line == "^C" ? typed_line{typed_line::how::cancelled}
                                          : typed_line{typed_line::how::entered, line});
    conversation one(
        typist,
        {.connect = [this](const std::string& address,
                           std::function<void(std::string_view)> to_tell) -> result<std::unique_ptr<rpc::node_client>> {
           if (address == "nowhere:1")
             return failure(error_kind::unavailable, "node_unreachable", "nobody listens at nowhere:1");
           addresses.push_back(address);
           tell = std::move(to_tell);
           return std::make_unique<repl::test::fake_node>(node);
         },
         .write = [this](std::string_view text) { screen += text; },
         .how_to_show = [] { return display{.width = 100}; },
         .on_interrupt = [](std::function<void()>) { return std::shared_ptr<void>(); }},
        {});
    REQUIRE(one.connect("n1:9200"));
    one.run();
    return screen;
  }
};

std::string content_of(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

}  // namespace

TEST_CASE("conversation: an expression is answered with its value, and globals stay") {
  talk with;
  CHECK(with.after({"x = 2", "x + 1", "\"a\", {1, 2}"}) == "3\na\t[1, 2]\n");
  CHECK(with.typist.remembered == std::vector<std::string>{"x = 2", "x + 1", "\"a\", {1, 2}"});
}

TEST_CASE("conversation: a chunk goes on until it is whole, and is called back as one") {
  talk with;
  CHECK(with.after({"for i = 1, 2 do", "  print(i)", "end"}) == "1\n2\n");
  CHECK(with.typist.prompts == std::vector<std::string>{"bv> ", "..> ", "..> ", "bv> "});
  CHECK(with.typist.remembered == std::vector<std::string>{"for i = 1, 2 do\n  print(i)\nend"});
}

TEST_CASE("conversation: Ctrl-C gives up a chunk that is being typed, not the session") {
  talk with;
  CHECK(with.after({"for i = 1, 2 do", "^C", "7"}) == "7\n");
}

TEST_CASE("conversation: an error is told with its code, and the next line is answered") {
  talk with;
  with.node->receipt = failure(error_kind::conflict, "cart_full", "a cart holds at most 100 lines");
  const auto screen = with.after({"cart(\"alice\"):clear()", "1"});
  CHECK(screen.find("cart_full: a cart holds at most 100 lines") != screen.npos);
  CHECK(screen.ends_with("1\n"));
}

TEST_CASE(
    "conversation: what is heard of the connection is shown above what is being typed, or at once while a chunk runs") {
  talk with;
  with.typist.while_typing = [&] { with.tell("no connection to n1:9200"); };
  CHECK(with.after({}).empty());
  CHECK(with.typist.told == "no connection to n1:9200");

  talk other;
  other.node->while_asked = [&] { other.tell("connected again"); };
  CHECK(other.after({"cart(\"alice\"):clear().version"}) == "connected again\n1\n");
  CHECK(other.typist.told.empty());
}

TEST_CASE("conversation: another node has other variables; if it can't be reached, the session stays where it is") {
  talk with;
  const auto screen = with.after({"x = 5", ":connect nowhere:1", "x", ":connect n2:9200", "x"});
  CHECK(with.addresses == std::vector<std::string>{"n1:9200", "n2:9200"});
  CHECK(screen == "node_unreachable: nobody listens at nowhere:1\n5\nconnected to n2:9200\nnil\n");
}

TEST_CASE("conversation: values as JSON, and back") {
  talk with;
  CHECK(with.after({":json on", "{a = 1}", ":json off", "{a = 1}"}) == "{\"a\":1}\na  1\n");
}

TEST_CASE("conversation: how long a chunk took, also one of several lines") {
  talk with;
  const auto screen = with.after({":time for i = 1, 2 do", "end"});
  CHECK(screen.starts_with("took "));
  CHECK(screen.ends_with("ms\n"));
}

TEST_CASE("conversation: a misspelt command of the terminal is told the right one") {
  talk with;
  CHECK(with.after({":recrod x", ":zzz", ":json maybe"}) ==
        "there is no :recrod; did you mean :record?\nthere is no :zzz; :help lists the commands\n"
        ":json needs an argument: on: prints values as one line of JSON; off: in human-readable form.\n");
}

TEST_CASE("conversation: help is for types, commands and the terminal itself") {
  talk with;
  const auto screen = with.after({":help cart.add_item", ":help"});
  CHECK(screen.find("Adds a product to the cart") != screen.npos);
  CHECK(screen.find(":record") != screen.npos);
}

TEST_CASE("conversation: each word that completion offers is there, and :help tells what it does") {
  for (const auto& word : builtins()) {
    const auto name = std::string(word.name), ask = ":help " + name;
    talk with;
    const auto screen = with.after({("type(" + name + ")").c_str(), ask.c_str()});
    CAPTURE(name);
    CHECK((screen.starts_with("function\n") || screen.starts_with("table\n")));
    CHECK(screen.ends_with(std::string(word.doc) + "\n"));
  }
}

TEST_CASE("conversation: :quit ends it") {
  talk with;
  CHECK(with.after({":quit", "1"}).empty());
}

TEST_CASE("conversation: a recorded session runs again as a script, with its values and its refusals") {
  const auto path =
      (std::filesystem::temp_directory_path() / ("bv-recording-" + std::to_string(::getpid()) + ".lua")).string();
  const struct cleaner {
    std::string path;
    ~cleaner() { std::filesystem::remove(path); }
  } clean{path};
  talk with;
  with.node->receipt = failure(error_kind::conflict, "cart_full", "a cart holds at most 100 lines");
  const auto record = ":record " + path;
  const auto screen = with.after({record.c_str(), "x = 20", "x + 1 -- more", "cart(\"alice\"):clear()",
                                  "nothing.at.all", "x, 5", ":record off", "x = 6", record.c_str()});
  CHECK(screen.find("file_exists") != screen.npos);
  const auto script = content_of(path);
  CHECK(script == "-- Recorded by bv repl; replay it with: bv repl " + path +
                      "\n"
                      "x = 20\n"
                      "print(x + 1 -- more\n)\n"
                      "expect_error(\"cart_full\", function() return cart(\"alice\"):clear() end)\n"
                      "-- nothing.at.all\n-- ended with script_failed\n"
                      "print(x, 5)\n");

  std::string said;
  repl::test::fake_node node(with.node);
  session again(node, {.print = [&](const std::vector<boost::json::value>& values) { said += printed(values, {}); }});
  const auto ran = again.evaluate(script, "@" + path);
  CAPTURE((ran ? "" : describe(ran.error())));
  CHECK(ran);
  CHECK(said == "21\n20\t5\n");
}

}  // namespace repl_terminal_tests

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/command_line/text/render.hpp"
#include "protocols/rpc/node_client.hpp"
#include "tools/repl/terminal/line_source.hpp"
#include "tools/repl/terminal/recording.hpp"
#include "tools/repl/terminal/vocabulary.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// Connects to a node; `tell` may be called on any thread, in words
/// for people, when the connection is lost and when it is back.
using node_connector = std::function<result<std::unique_ptr<rpc::node_client>>(
    const std::string& address, std::function<void(std::string_view)> tell)>;

/// What a conversation needs of the world.
struct surrounding_terminal {
  node_connector connect;
  std::function<void(std::string_view)> write;
  std::function<display()> how_to_show;  ///< asked each time: terminals change their size
  /// While what it returns lives, Ctrl-C calls the function, on another thread.
  std::function<std::shared_ptr<void>(std::function<void()>)> on_interrupt;
};

/// What is typed, answered: chunks of Lua, and what begins with a colon. A chunk may
/// take several lines. Neither an error nor Ctrl-C nor a lost connection ends it.
class conversation {
 public:
  /// Both must outlive it.
  conversation(line_source& typist, surrounding_terminal around, session_options how);
  ~conversation();

  /// Goes to a node, or to another one; then variables are gone. Errors:
  /// as surrounding_terminal::connect; the session goes on as before.
  result<void> connect(const std::string& address);
  /// Until there is no more, or `:quit`. Call connect() before.
  void run();

 private:
  struct connected;

  [[nodiscard]] std::optional<std::string> read_chunk();
  [[nodiscard]] completion complete(std::string_view chunk, std::size_t cursor) const;
  [[nodiscard]] std::optional<std::string> news();
  /// False: the conversation is over.
  bool obey(std::string_view line);
  void record_to(const std::string& path);
  void record_scenario(const std::string& path);
  void end_scenario();
  /// Shows what came of it, an error too.
  result<void> evaluate(const std::string& chunk);
  void evaluate_and_record(const std::string& chunk);
  void evaluate_in_time(const std::string& chunk);
  void say(std::string_view text, bool failed = false) const;
  void hear(std::string_view text);
  void set_typing(bool now);

  line_source& typist_;
  const surrounding_terminal around_;
  const session_options how_;
  std::mutex guard_;
  std::string heard_;  ///< of the connection, while somebody types: shown above what is typed
  bool typing_ = false;
  std::unique_ptr<connected> now_;
  std::map<std::string, const schema::aggregate_contract*, std::less<>> actors_;
  std::optional<recording> recorded_;
  bool json_ = false;
};

/// What one call of print() says, as lines with their ends: texts
/// beside each other, whatever needs several lines below each other.
std::string printed(const std::vector<boost::json::value>& values, const display& on);

}  // namespace bv::repl

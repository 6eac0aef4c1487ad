#pragma once

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "protocols/rpc/node_client.hpp"
#include "runtime/note.hpp"
#include "sagas/engine/domain_list.hpp"

namespace bv::repl {

/// What a chunk may use up; without `unsafe` it is ended if it takes more.
struct script_bounds {
  std::size_t memory_bytes_max = std::size_t{256} << 20;
  std::uint64_t steps_max = 300'000'000;  ///< about instructions, between two answers of the node: some two seconds
};

/// Functions that a script has written, apart from it.
struct rules_text {
  std::string text;                                 ///< Lua: a chunk that returns them, as {decide = …, evolve = …}
  std::string file = {};                            ///< that they were written in; empty: none
  std::vector<int> lines = {};                      ///< for each line of `text` that of the file, or 0
  std::map<std::size_t, std::string> modules = {};  ///< by index in `lines`: the file, if it is a module and not `file`
  runtime::note_handler log = {};                   ///< receives what the functions pass to log(); may be null
};

enum class definition_kind : std::uint8_t { aggregate, view, saga, invariant, schedule };

/// What a declaration has where the script has a function.
inline constexpr std::string_view declared_function = "function";

/// An aggregate, a read model, a saga, an invariant or a schedule that a script defines.
struct actor_definition {
  std::string name;
  boost::json::object declaration;  ///< its table, with times in seconds: docs/develop/lua.md
  rules_text rules;
  definition_kind kind = definition_kind::aggregate;
};

/// Time, for a session whose node is in a world of its own: there it
/// passes only while a script waits. All on the thread of evaluate().
class session_time {
 public:
  virtual ~session_time() = default;
  [[nodiscard]] virtual std::chrono::steady_clock::time_point now() const = 0;
  /// Time does not advance beyond this moment.
  [[nodiscard]] virtual std::chrono::steady_clock::time_point end() const = 0;
  /// Advances time to `until`, or until `enough` returns true.
  virtual void pass(std::chrono::steady_clock::time_point until, const std::function<bool()>& enough) = 0;
};

/// What scripts find besides what every session has.
struct session_extension {
  /// Called with what the script gives, they return what it gets: null is nothing.
  using function = std::function<result<boost::json::value>(const boost::json::array&)>;
  std::map<std::string, function> functions;
  std::string library;  ///< a chunk of Lua that gets the functions as a table and makes globals of them
};

struct session_options {
  std::string principal = "dev";       ///< who asks
  bool unsafe = false;                 ///< scripts may open files and run programs
  std::vector<std::string> arguments;  ///< of a script: its `arg`
  /// What `print` and a chunk's values say: one call for each, on the thread of evaluate().
  /// Money, instants and states come as the JSON that the contracts make of them.
  std::function<void(const std::vector<boost::json::value>&)> print;
  std::string tenant = std::string(entity_key::default_tenant);
  script_bounds bounds;
  /// Makes the node host it from then on: the client's aggregates() or queries() has it. Empty: this node can't.
  std::function<result<void>(const actor_definition&)> define;
  session_time* time = nullptr;  ///< null: the machine's. Must outlive the session
  session_extension extension;
  std::optional<std::string> module_directory;  ///< of `require`; absent: there is none
  domain_list hosted;                           ///< by the simulator, for a session that is recorded as a scenario
};

/// A developer's Lua, in which the actors of a node are values. One thread uses it, but for interrupt().
class session {
 public:
  /// `node` must outlive the session.
  session(rpc::node_client& node, session_options how);
  ~session();

  /// Whether the text is the beginning of a chunk and more lines
  /// must follow: an open bracket, `function` without `end`.
  [[nodiscard]] bool wants_more(std::string_view chunk) const;
  /// Runs a chunk and prints the value that it ends with, if it is an expression. Globals stay.
  /// Errors: `script_failed` (kind invalid; the message has the line), `interrupted`, `script_limit`
  /// (instructions or memory), or as the node's answer was, if the chunk did not catch it.
  result<void> evaluate(std::string_view chunk, std::string_view name = "=input");
  /// Ends what evaluate() does now, which returns `interrupted`; without effect
  /// if it does nothing. Threads: any; may be called by a handler of signals.
  void interrupt() noexcept;

  /// Names that a completion can offer: globals that the chunks made.
  [[nodiscard]] std::vector<std::string> globals() const;
  /// Ids of entities that were asked or seen, by type.
  [[nodiscard]] std::vector<std::string> ids_seen(std::string_view type) const;

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::repl

#pragma once

#include <chrono>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <unordered_map>

#include "protocols/rpc/node_client.hpp"
#include "tools/server/lua/interpreter/tasks.hpp"

namespace bv::repl {

/// Events on their way to a script, which may be slow: beyond some thousand that
/// wait the node is asked for no more, until the script has dealt with them; then
/// the stream goes on where it stopped. It does so too when the connection was lost.
class event_stream : public std::enable_shared_from_this<event_stream> {
 public:
  static constexpr std::size_t waiting_max = 4096;

  /// `only`: the key of the one entity whose events are wanted, as text; empty for all.
  event_stream(rpc::node_client& node, tasks& around, std::vector<runtime::event_interest> wanted, std::string only);

  /// Done when the stream has begun: what is committed from then on will be seen.
  shared_awaited start();
  /// The next event, or nothing if none comes until then: `push` gets it.
  using event_reader = std::function<int(lua_State*, const runtime::logged_event*)>;
  shared_awaited next(steady_time at_most, event_reader push);

 private:
  void follow();
  void take_in(result<rpc::followed_events> seen);  ///< on a thread of the node
  void look();                                      ///< on the script's thread: whoever waits gets what is there

  rpc::node_client& node_;
  tasks& around_;
  const std::shared_ptr<inbox> mail_;
  const std::vector<runtime::event_interest> wanted_;
  const std::string only_;
  std::shared_ptr<void> following_;
  shared_awaited beginning_;
  shared_awaited waiter_;
  event_reader push_;
  std::uint64_t chunk_ = 0;       ///< of who waits
  std::uint64_t retries_in_ = 0;  ///< the chunk that will follow again in a moment; 0: none

  std::mutex mutex_;
  std::deque<runtime::logged_event> waiting_;
  std::string cursor_;  ///< behind the last that was taken in
  bool begun_ = false;
  bool paused_ = false;  ///< too many wait; what comes now is asked for again
  std::optional<error> broken_;
};

/// Tells tasks that wait for an entity when something has happened
/// to it. One stream for each aggregate type, however many wait.
class change_feed {
 public:
  change_feed(rpc::node_client& node, tasks& around);
  ~change_feed();

  /// Done when changes of the entity are noticed from now on.
  shared_awaited follow(const entity_key& key);
  /// Done when the entity is beyond that version, or at that time.
  shared_awaited beyond(const entity_key& key, std::uint64_t version, steady_time at_most);
  /// Nobody waits any more.
  void clear();

 private:
  struct type_feed;
  rpc::node_client& node_;
  tasks& around_;
  std::map<std::string, std::shared_ptr<type_feed>, std::less<>> by_type_;
};

}  // namespace bv::repl

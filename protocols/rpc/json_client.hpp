#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace bv::rpc {

// Programs that were built against an earlier library run with this one: no struct here gets another member.

struct json_client_options {
  std::string principal = {};                  ///< who asks; empty: anonymous
  std::string authority = {};                  ///< PEM file of who vouches for the node: then it is TLS
  std::chrono::milliseconds patience{15'000};  ///< for each call
};

/// For a client that tries again by itself.
struct json_session {
  std::string token = {};          ///< or an API key, instead of the principal
  std::string tenant = "default";  ///< of the entities; that of the token
  /// How long after its first attempt a call is still tried again, while no answer comes or the node says "not now".
  std::chrono::milliseconds retry_for{30'000};
};

struct json_send_options {
  std::string key = {};  ///< the command acts once under it, however often it is sent; empty: a new one
  std::optional<std::uint64_t> if_version = {};  ///< else `version_mismatch`; 0: only if the entity does not exist
  std::stop_token stop = {};                     ///< ends the wait with `stopped`
};

struct json_receipt {
  std::string json;  ///< as of json_client::ask()
  std::uint64_t version = 0;
  bool repeated = false;  ///< this is the first answer to the key again
};

/// Why a command came to nothing.
struct json_problem : error {
  bool rejection = false;  ///< the code is one that the command's contract names
  bool unsure = false;     ///< it may have happened: send it again with `key` to find out
  std::string key = {};
};

struct json_state {
  std::string json;
  std::uint64_t version = 0;
};

struct json_event {
  std::string envelope;  ///< JSON
  std::string cursor;    ///< the place behind it, where a follower may go on
};

/// A node, for programs that want JSON and wait for their answers: what the installed
/// library offers, with nothing of our own in its header but result<T>. Connects
/// again by itself; without a session, calls meanwhile fail with `node_unreachable`. Threads: any.
///
/// An entity is `type/id`, as "cart/alice". What commands, states and events look like is in the node's /docs.
class json_client {
 public:
  /// `address`: HOST:PORT, or unix:/path/of/rpc.sock. Errors: `node_unreachable`, and why the node lets nobody in.
  static result<std::unique_ptr<json_client>> connect(const std::string& address, const json_client_options& how = {});
  /// The same, for a client whose commands, states and queries are tried again; a command under one id.
  static result<std::unique_ptr<json_client>> connect(const std::string& address, const json_client_options& how,
                                                      const json_session& session);
  /// The same, for a cluster. `nodes` has its nodes' addresses by name. An entity's commands and reads go to the node
  /// that leads its shard, once a response has named that node. Everything else goes to `address`.
  static result<std::unique_ptr<json_client>> connect(const std::string& address, const json_client_options& how,
                                                      const json_session& session,
                                                      const std::map<std::string, std::string>& nodes);
  ~json_client();

  /// Sends a command with its parameters;
  /// {"type":"cart","id":"alice","version":3,"events":["ecommerce.cart.item_added.v1"]} when it is durable, with the
  /// ids of what it has made and the `location` where that can be read. With a command id it acts once, however often
  /// it is sent; so it does with an id of your own among the parameters (`orderId`, `transferId`). Errors:
  /// `unknown_type`, `unknown_command`, what is wrong with the parameters, and whatever the aggregate has against it.
  result<std::string> ask(std::string_view entity, std::string_view command, std::string_view parameters,
                          std::string_view command_id = {});
  /// As ask(), always under a key, and tells more of how it ended.
  tl::expected<json_receipt, json_problem> send(std::string_view entity, std::string_view command,
                                                std::string_view parameters, const json_send_options& how = {});
  /// The same, as a part of the trace that a W3C traceparent names.
  tl::expected<json_receipt, json_problem> send(std::string_view entity, std::string_view command,
                                                std::string_view parameters, const json_send_options& how,
                                                std::string_view traceparent);
  /// The state; error `not_found` if the entity has had no event.
  result<std::string> state(std::string_view entity);
  /// The same, with its version.
  result<json_state> read(std::string_view entity);
  result<std::string> query(std::string_view name, std::string_view parameters);
  /// How the node sees its cluster.
  result<std::string> cluster();

  /// The cursor of this moment: who follows these types after it misses nothing that happens from now on.
  result<std::string> cursor_now(const std::vector<std::string>& types);
  /// Calls `seen`, on a thread of the client's, with each event of these aggregate types (none: all) after a
  /// cursor (empty: from now on) until the handle is destroyed or `ended` was called. A slow `seen` is waited for.
  /// After a lost connection it goes on where it was: no event is left out, and none comes twice.
  std::shared_ptr<void> follow(const std::vector<std::string>& types, const std::string& after,
                               std::function<void(const json_event&)> seen,
                               std::function<void(const error&)> ended = {});

 private:
  struct parts;
  explicit json_client(std::unique_ptr<parts> made);
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::rpc

#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>

#include "protocols/edge/worker_pool.hpp"
#include "protocols/rpc/client/remote_client.hpp"

namespace bv::rpc {

/// Sends an entity's commands and reads to the node that its last response has named as the leader, and otherwise to
/// the first node. It connects to a leader in the background, and only at an address that the caller has given.
/// Threads: any.
class cluster_client final : public runtime::gateway {
 public:
  static constexpr std::size_t hints_max = 10'000;

  /// `nodes`: addresses by node name. Errors: those of remote_client::connect() for `address`.
  static result<std::unique_ptr<cluster_client>> connect(const std::string& address, remote_options how,
                                                         const std::map<std::string, std::string>& nodes);
  ~cluster_client() override;

  /// The node at `address`, for everything but commands and reads.
  remote_client& first() { return *first_; }

  void ask(runtime::command_request request, runtime::receipt_handler answer) override;
  void view(runtime::view_request request, runtime::view_handler answer) override;

 private:
  struct peer {
    std::string address;
    std::unique_ptr<remote_client> client = {};
    bool is_connecting = false;
    std::chrono::steady_clock::time_point next_attempt = {};  // tidy-allow: clock: a client runs outside the simulator
  };

  cluster_client(remote_options how, const std::map<std::string, std::string>& nodes);
  void note_leader(const entity_key& entity, const std::string& name);
  void connect_to(peer& node);
  remote_client* leader_of(const entity_key& entity);
  template <class Request, class Handler>
  void send(void (runtime::gateway::*call)(Request, Handler), Request request, Handler answer);

  remote_options how_;
  std::mutex mutex_;  ///< guards the members below, except first_
  std::map<std::string, peer> peers_;
  std::unordered_map<entity_key, peer*> hints_;
  std::unique_ptr<remote_client> first_;
  std::unique_ptr<edge::worker_pool> connector_;  ///< null without peers, and during destruction
};

}  // namespace bv::rpc

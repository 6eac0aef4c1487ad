#pragma once

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <functional>
#include <string>
#include <vector>

#include "runtime/mailed_actor.hpp"
#include "runtime/replicas/shard_links.hpp"
#include "sim/world/actor_turns.hpp"
#include "tests/runtime/hand_clock.hpp"
#include "tests/runtime/kept_net.hpp"

namespace bv::test {

/// Writes down what is mailed to it. A class, because UBSan finds fault with how CAF calls functions.
class listening_shard final : public runtime::mailed_actor {
 public:
  listening_shard(caf::actor_config& config, int number, std::vector<std::string>& heard)
      : runtime::mailed_actor(config), number_(std::to_string(number) + ": "), heard_(heard) {}
  caf::behavior make_behavior() override {
    return {[this](const runtime::peer_frame& mail) {
              if (mail.in_heartbeat)
                return heard_.push_back(number_ + "in a heartbeat from " + std::to_string(mail.from.value));
              if (std::holds_alternative<runtime::frames::ask_closed>(mail.content))
                return heard_.push_back(number_ + "asked to close");
              const auto& asked = std::get<runtime::frames::look>(mail.content);
              heard_.push_back(number_ + asked.entity + " from " + std::to_string(mail.from.value));
            },
            [this](const runtime::peer_link& mail) {
              heard_.push_back(number_ + std::to_string(mail.peer.value) + (mail.up ? " up" : " down"));
            }};
  }

 private:
  const std::string number_;
  std::vector<std::string>& heard_;
};

/// The links of node n1, one of two, with two shards.
struct links_world {
  links_world() {
    std::vector<caf::actor> shards;
    for (int i = 0; i < 2; ++i) shards.push_back(actors.system().spawn<listening_shard>(i, std::ref(heard)));
    links.connect(shards);
    all = std::move(shards);
  }
  ~links_world() {
    links.connect({});
    for (const auto& one : all) caf::anon_send_exit(one, caf::exit_reason::user_shutdown);
    all.clear();
    run();
  }
  void run() {
    while (actors.run_one()) {
    }
  }

  sim::actor_turns actors{1, false};
  kept_net net;
  hand_clock time;
  std::vector<std::string> noted, heard;
  runtime::note_handler notes = [this](const runtime::note& n) { noted.emplace_back(n.message); };
  runtime::membership members_known{
      {.cluster = 7, .shards = 2, .replicas = 3, .founders = {{1, "n1", "n1"}, {2, "n2", "n2"}}}, {}};
  runtime::shard_links links{
      {.node = runtime::node_id{1}, .cluster = 7, .name = "n1", .address = "n1"}, members_known, net, time, notes};
  std::vector<caf::actor> all;
};

}  // namespace bv::test

// The chat rules and read models in memory. A test can hold the read models back, to decide on outdated rows.
#pragma once

#include <doctest/doctest.h>

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/testing.hpp>
#include <bitvelocity/toolkit/blocks.hpp>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <type_traits>
#include <vector>

#include "actors/chat/chat.hpp"
#include "actors/chat/contracts/bv_chat.hpp"
#include "actors/chat/contracts/report.hpp"
#include "actors/chat/contracts/stored.hpp"
#include "actors/chat/contracts/user.hpp"
#include "actors/chat/sim/reference.hpp"
#include "actors/chat/views/keys.hpp"
#include "actors/chat_aggregates.hpp"

namespace bv::chat::testing {

inline const std::string png_base64 =
    "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC";

/// A row of any type, as it is stored.
struct encoded_row {
  bytes value;
};
inline result<void> decode(bytes_view stored, encoded_row& row) {
  row.value = stored;
  return {};
}

class chat_world final : private runtime::facts {
 public:
  memory_view model{make_chat_view()}, pictures{make_pictures_view()}, block_rows{make_block_source()};
  reference expected;
  bool lagging = false;

  /// Returns "ok", "no effect" or the rejection's code.
  std::string send(const std::string& user_id, const room::command& cmd, const std::string& room_id = "tea") {
    return handle<room::contract>(*room_type_, room_id, user_id, cmd);
  }
  std::string send_own(const std::string& user_id, const user::command& cmd) {
    return handle<user::contract>(*user_type_, user_id, user_id, cmd);
  }
  std::string send_report(const std::string& user_id, const std::string& report_id, const report::command& cmd) {
    return handle<report::contract>(*report_type_, report_id, user_id, cmd);
  }
  void must(const std::string& user_id, const room::command& cmd, const std::string& room_id = "tea") {
    REQUIRE(send(user_id, cmd, room_id) == "ok");
  }
  /// Creates a public room of ada and bob.
  void open_room(const std::string& room_id = "tea") {
    must("ada", room::create{"Tea", "", true}, room_id);
    must("bob", room::join{}, room_id);
  }
  /// ada posts m1, m2 and so on.
  void post_many(int count) {
    for (int number = 1; number <= count; ++number) must("ada", room::post{"m" + std::to_string(number), "text"});
  }

  void catch_up() {
    for (const auto& apply : std::exchange(backlog_, {})) apply();
  }

  template <class Answer, class Query>
  Answer ask(const Query& query, const std::string& user_id = "bob") const {
    const auto answer = model.ask<Answer>(query, {.principal = user_id});
    REQUIRE(answer.has_value());
    return *answer;
  }
  queries::bv_chat_message message(const std::string& id) const {
    return ask<queries::bv_chat_message_result>(queries::get_bv_chat_message{"tea", id}).message;
  }
  std::vector<queries::bv_chat_my_room> rooms_of(const std::string& user_id) const {
    return ask<queries::bv_chat_my_rooms>(queries::list_bv_chat_rooms{}, user_id).items;
  }
  result<queries::bv_chat_picture> reported_picture(const std::string& report_id) const {
    return model.ask<queries::bv_chat_picture>(queries::get_bv_chat_report_picture{report_id});
  }
  std::size_t state_size_bytes() const { return room_type_->encode(*entities_.at("default/bv_room/tea").state).size(); }

 private:
  struct entity {
    std::unique_ptr<runtime::entity_state> state;
    std::uint64_t version = 0;
  };

  template <class Contract>
  std::string handle(const runtime::aggregate_type& type, const std::string& id, const std::string& user_id,
                     const typename Contract::command_type& cmd) {
    const auto key = entity_key::trusted("default", Contract::reflection().name(), id);
    auto& target = entities_[key.text()];
    if (!target.state) target.state = type.create();
    now_ = now_ + std::chrono::milliseconds{1};
    const auto events =
        type.handle(*target.state, Contract::encode(cmd), {now_, key, target.version, user_id, "", 0, *this});
    if (!events) return events.error().code;
    target.version += events->size();
    for (const auto& encoded : *events) {
      typename Contract::event_type event;
      REQUIRE(Contract::decode(encoded.payload, event));
      if constexpr (!std::is_same_v<Contract, report::contract>) expected.apply(id, event);
      backlog_.emplace_back([this, id, event, at = now_] {
        for (memory_view* view : {&model, &pictures, &block_rows}) REQUIRE(view->apply<Contract>(id, event, at));
      });
    }
    if (!lagging) catch_up();
    return events->empty() ? "no effect" : "ok";
  }

  std::optional<bytes> find(std::string_view name, std::string_view key) const override {
    if (name != view_name && name != pictures_view_name && name != blocks::view_name) return std::nullopt;
    const auto contents = (name == view_name ? model : name == pictures_view_name ? pictures : block_rows).contents();
    const auto row = contents.find<encoded_row>(key.substr(key.find('/') + 1)).value();
    return row ? std::optional(row->value) : std::nullopt;
  }

  aggregate room_type_ = make_room(), user_type_ = make_user(), report_type_ = make_report();
  std::map<std::string, entity> entities_;
  std::vector<std::function<void()>> backlog_;
  timestamp now_ = test::start;
};

/// Stores a row for the lookups of a given/when/then test.
template <class Contract, class Row>
void given_row(test::scenario<Contract>& story, const std::string& key, const Row& row) {
  story.facts().put(std::string(view_name), "default/" + key, encode(row));
}

/// "m1 m2 m3".
template <class Items>
std::string ids_of(const Items& items) {
  std::string ids;
  for (const auto& item : items) ids += (ids.empty() ? "" : " ") + item.id;
  return ids;
}

}  // namespace bv::chat::testing

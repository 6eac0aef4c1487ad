#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/runtime/node_world.hpp"
#include "tests/runtime/purse.hpp"

namespace bv::test {

/// The upcaster of `centsAdded` throws for this amount while `upcaster_is_broken` is set.
inline constexpr std::int64_t unconvertible_cents = 13;
inline bool upcaster_is_broken = false;  // NOLINT: stands for a new version of the program

std::shared_ptr<const runtime::aggregate_type> make_purse();

inline entity_key purse_key(std::string_view id) { return entity_key::trusted("default", "purse", id); }

/// A read model that names only current events: the cents of each purse that is not closed.
class balances final : public runtime::projection {
 public:
  static constexpr std::uint16_t closed = 3, credited = 4;

  explicit balances(bool declares_deletion = true, std::vector<std::uint16_t> ordinals = {credited, closed})
      : declares_deletion_(declares_deletion), ordinals_(std::move(ordinals)) {}
  std::string name() const override { return "balances"; }
  std::uint32_t revision() const override { return 1; }
  std::vector<runtime::event_interest> interests() const override { return {{"purse", ordinals_}}; }
  bool handles_deletion() const override { return declares_deletion_; }
  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& rows) const override;

 private:
  const bool declares_deletion_;
  const std::vector<std::uint16_t> ordinals_;
};

/// Records the events `credited` and `closed`, unless it is stuck.
class purse_follower final : public runtime::event_handler {
 public:
  bool stuck = false;
  std::vector<purse::event> seen;

  std::string name() const override { return "purse_follower"; }
  std::vector<runtime::event_interest> interests() const override {
    return {{"purse", {balances::credited, balances::closed}}};
  }
  void handle(const runtime::logged_event& logged, runtime::gateway&, std::function<void(result<void>)> done) override {
    done(stuck ? failure(error_kind::unavailable, "stuck", "told to fail")
               : purse::decode(logged.payload, seen.emplace_back()));
  }
};

/// A node that hosts purses, with a `way_back` of 30 minutes and no retention rule.
struct purse_world : node_world {
  explicit purse_world(storage::memory_disk& on);

  result<runtime::receipt> send(std::string_view id, const purse::command& command, std::string command_id = {});
  /// Stores the events with one command.
  void emit(std::string_view id, std::vector<purse::event> events, std::string command_id = {});
  result<runtime::entity_view> view(std::string_view id, runtime::consistency wanted = {});
  purse::state state(std::string_view id);
  std::string balance(std::string_view id);
  void age(duration by);
  /// All batches, by shard.
  std::vector<std::vector<storage::log_entry>> logs() const;
  bool log_has(std::string_view text) const;
  bool noted(std::string_view text) const;
};

}  // namespace bv::test

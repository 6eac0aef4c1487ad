#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "runtime/entities/aggregate.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::runtime {

/// The log as read models and subscriptions read it: its pages have replaced events converted, and an interest in
/// an event includes the events that it replaces. A failed conversion sets `logged_event::upcast_fault`, so that it
/// affects only the readers of that event. Threads: any.
class upcasting_log final : public event_log {
 public:
  /// The log and the types must outlive it.
  upcasting_log(event_log& stored, std::span<const std::shared_ptr<const aggregate_type>> types);

  /// Error `event_replaced` if `reader`, such as "the read model totals", names an event that it would never receive.
  [[nodiscard]] result<void> check_interests(const std::string& reader, std::span<const event_interest> wanted) const;
  /// The stored events that a reader with these interests gets.
  [[nodiscard]] std::vector<event_interest> with_replaced(std::span<const event_interest> wanted) const;

  using event_log::read;
  result<event_page> read(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                          std::span<const event_interest> wanted) override;
  result<event_page> read_kept(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                               std::span<const event_interest> wanted) override;
  result<borrowed_page> borrow(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                               std::span<const event_interest> wanted) override;
  result<borrowed_page> borrow_kept(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                    std::span<const event_interest> wanted) override;
  result<event_page> read_appended(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                   std::span<const event_interest> wanted) override;
  storage::event_offset appended_end(storage::shard_id shard) const override { return stored_.appended_end(shard); }
  std::shared_ptr<void> follow_appended(const growth_handler& grown) override {
    return stored_.follow_appended(with_conversions(grown));
  }
  /// As stored.
  result<std::vector<logged_event>> history(const entity_key& entity, std::uint64_t after_version,
                                            std::size_t count_max) override {
    return stored_.history(entity, after_version, count_max);
  }
  std::shared_ptr<void> follow(growth_handler grown) override {
    return stored_.follow(with_conversions(std::move(grown)));
  }
  bool led_here(storage::shard_id shard) const override { return stored_.led_here(shard); }
  bool holds(storage::shard_id shard) const override { return stored_.holds(shard); }
  result<storage::event_offset> end_of_epoch(storage::shard_id shard, std::uint64_t epoch) override {
    return stored_.end_of_epoch(shard, epoch);
  }
  std::uint64_t epoch() const override { return stored_.epoch(); }
  storage::event_offset end(storage::shard_id shard) const override { return stored_.end(shard); }
  std::uint16_t shard_count() const override { return stored_.shard_count(); }

 private:
  [[nodiscard]] const aggregate_type* find_type(std::string_view name) const;
  [[nodiscard]] bool may_convert(std::span<const event_interest> wanted) const;
  /// Announces a replaced event also as the event that it becomes.
  [[nodiscard]] growth_handler with_conversions(growth_handler grown) const;
  [[nodiscard]] result<event_page> converted(result<event_page> page) const;

  event_log& stored_;
  std::map<std::string, const aggregate_type*, std::less<>> types_;  ///< those with upcasters
};

}  // namespace bv::runtime

#pragma once

#include "runtime/read_models/row_buffer.hpp"

namespace bv::runtime {

/// The rows as a read model's handlers see them during a page of events. Readers see none of its changes before
/// commit(). Its memory is freed only with the object, so each page needs its own. Threads: the read model's actor.
class page_rows final : public projection_rows {
 public:
  explicit page_rows(row_buffer& committed) : committed_(committed) {}

  /// Called before each event, so that the growth of decoded rows can be estimated.
  void begin_event(std::size_t payload_bytes);
  [[nodiscard]] bool empty() const { return changes_.empty(); }
  void commit();
  void discard();

  result<std::optional<bytes>> get(bytes_view key) const override;
  void put(bytes key, bytes value) override;
  void remove(bytes key) override;
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override;
  void insert(bytes_view key, bytes_view value) override;
  void put_decoded(bytes_view key, const std::shared_ptr<decoded_row>& row) override;
  [[nodiscard]] kept_row find_decoded(bytes_view key) const override;

 private:
  static constexpr std::size_t first_block_bytes = 4096;

  [[nodiscard]] const row_value* find(bytes_view key) const;
  /// `is_new` applies if this page has not changed the row yet.
  changed_rows::iterator find_or_add(bytes_view key, bool is_new = false);

  row_buffer& committed_;
  std::pmr::monotonic_buffer_resource memory_{first_block_bytes};  ///< of keys and nodes
  changed_rows changes_{&memory_};
  std::size_t payload_bytes_ = 0;
  mutable std::size_t read_bytes_ = 0;  ///< by this event, and not yet in `decoded_bytes_`
  std::size_t decoded_bytes_ = 0;
};

}  // namespace bv::runtime

#pragma once

#include "actors/runtime/read_models/row_buffer.hpp"

namespace bv::runtime {

/// The rows as a read model's handlers see them during a page of events. Readers see none of its changes before
/// commit(). Threads: the read model's actor.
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
  void insert(bytes key, bytes value) override;
  void put_decoded(bytes key, const std::shared_ptr<const decoded_row>& row) override;
  [[nodiscard]] const decoded_row* find_decoded(bytes_view key) const override;

 private:
  [[nodiscard]] const row_value* find(bytes_view key) const;

  row_buffer& committed_;
  changed_rows changes_;
  std::size_t payload_bytes_ = 0;
  mutable std::size_t read_bytes_ = 0;  ///< by this event, and not yet in `decoded_bytes_`
  std::size_t decoded_bytes_ = 0;
};

}  // namespace bv::runtime

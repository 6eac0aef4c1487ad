#pragma once

#include <algorithm>
#include <cstddef>

namespace bv::runtime {

/// The size of an entity's state between two measurements.
///
/// A measurement walks the whole state, so it is repeated only when the state may have grown by an eighth. Its cost per
/// command is then proportional to the command's events, not to the state. Each record is assumed to add the size of
/// its events, or what the records before the last measurement added on average, whichever is more.
class size_estimate {
 public:
  [[nodiscard]] std::size_t size_bytes() const { return measured_bytes_ + assumed_bytes_; }
  [[nodiscard]] bool needs_measurement() const { return assumed_bytes_ >= measured_bytes_ / 8; }

  void on_record(std::size_t events_size_bytes) {
    assumed_bytes_ += std::max(events_size_bytes, growth_per_record_bytes_);
    ++records_;
  }

  void on_measured(std::size_t size_bytes) {
    growth_per_record_bytes_ =
        records_ > 0 && size_bytes > measured_bytes_ ? (size_bytes - measured_bytes_) / records_ : 0;
    measured_bytes_ = size_bytes;
    assumed_bytes_ = records_ = 0;
  }

 private:
  std::size_t measured_bytes_ = 0;
  std::size_t assumed_bytes_ = 0, records_ = 0;  ///< since the last measurement
  std::size_t growth_per_record_bytes_ = 0;
};

}  // namespace bv::runtime

#pragma once

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

namespace bv::mqtt {

/// A queue that holds no memory while it is empty, whereas a std::deque holds about 600 bytes. Each idle device has
/// three. Any change invalidates references.
template <class T>
class fifo {
 public:
  [[nodiscard]] bool empty() const { return items_.empty(); }
  [[nodiscard]] std::size_t size() const { return items_.size() - first_; }
  T& operator[](std::size_t index) { return items_[first_ + index]; }
  T& front() { return items_[first_]; }
  [[nodiscard]] const T& front() const { return items_[first_]; }
  T& back() { return items_.back(); }
  auto begin() { return items_.begin() + static_cast<std::ptrdiff_t>(first_); }
  auto end() { return items_.end(); }
  [[nodiscard]] auto begin() const { return items_.begin() + static_cast<std::ptrdiff_t>(first_); }
  [[nodiscard]] auto end() const { return items_.end(); }

  void push_back(T item) { items_.push_back(std::move(item)); }
  void pop_back() { size() == 1 ? clear() : items_.pop_back(); }
  void insert(std::size_t index, T item) {
    items_.insert(begin() + static_cast<std::ptrdiff_t>(index), std::move(item));
  }
  void clear() { *this = {}; }

  /// Takes time in proportion to `index`.
  T take(std::size_t index = 0) {
    const auto position = begin() + static_cast<std::ptrdiff_t>(index);
    auto taken = std::move(*position);
    std::move_backward(begin(), position, position + 1);
    if (2 * ++first_ >= items_.size()) {
      items_ = std::vector<T>(std::make_move_iterator(begin()), std::make_move_iterator(end()));
      first_ = 0;
    }
    return taken;
  }

 private:
  std::vector<T> items_;
  std::size_t first_ = 0;
};

}  // namespace bv::mqtt

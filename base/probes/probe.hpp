// A probe names a situation that tests should sometimes reach. The simulator reports which probes a run has reached, and
// can trigger faults on them. Without a listener, as on a real node, a probe only reads one thread-local pointer.
//
// The listener and the list of names are global, because pure functions have no other way to reach them. A probe returns
// nothing, so the code that contains it cannot depend on either.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace bv {

inline constexpr std::size_t probes_max = 4096;

struct probe_place {
  std::uint16_t shard = 0;
  std::optional<std::uint16_t> node = {};  ///< number of a simulated node; empty: the one whose actor is running
};

class probe_listener {
 public:
  virtual ~probe_listener() = default;
  /// `name` is valid only during the call.
  virtual void on_probe(std::string_view name, probe_place place) = 0;
};

/// While it exists, the probes of the current thread go to `listener`, or nowhere if that is null. Scopes may nest.
class probe_scope {
 public:
  explicit probe_scope(probe_listener* listener) : outer_(std::exchange(current_, listener)) {}
  ~probe_scope() { current_ = outer_; }
  probe_scope(const probe_scope&) = delete;
  probe_scope& operator=(const probe_scope&) = delete;

  [[nodiscard]] static probe_listener* listener() { return current_; }

 private:
  static inline thread_local probe_listener* current_ = nullptr;
  probe_listener* const outer_;
};

/// Reports a probe whose name is declared elsewhere, as in sim/plan/probes.hpp.
inline void reach_probe(std::string_view name, probe_place place = {}) {
  if (auto* const listener = probe_scope::listener()) listener->on_probe(name, place);
}

/// Adds a name to declared_probes(). False if it is empty, or if there are probes_max others. Threads: any.
bool declare_probe(std::string_view name) noexcept;
/// The probes of the application code that this process has loaded, sorted. Threads: any.
std::vector<std::string> declared_probes();

/// A string literal as a template argument.
template <std::size_t Size>
struct probe_name {
  static_assert(Size > 1, "a probe needs a name");
  consteval probe_name(const char (&literal)[Size]) {
    for (std::size_t i = 0; i < Size; ++i) text[i] = literal[i];
  }
  [[nodiscard]] constexpr std::string_view view() const { return {text, Size - 1}; }
  char text[Size] = {};
};

/// Initialized when the program starts, so a probe is known even if its code never runs.
template <probe_name Name>
inline const bool probe_is_declared = declare_probe(Name.view());

/// Reports the probe `Name` if `condition` holds.
template <probe_name Name>
void sometimes(bool condition = true) {
  static_cast<void>(&probe_is_declared<Name>);
  if (condition) reach_probe(Name.view());
}

}  // namespace bv

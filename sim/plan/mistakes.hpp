// Faults that are an operator's mistakes. sim/run/mistakes injects them, and checks that the nodes report them.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>

#include "base/time.hpp"

namespace bv::sim {

/// A member is killed and started with another config. It gets its own back after `down`.
struct wrong_config_fault {
  enum class kind : std::uint8_t { alone, other_member };
  kind config = kind::alone;
  duration down = std::chrono::seconds{1};
  friend bool operator==(const wrong_config_fault&, const wrong_config_fault&) = default;
};

/// A member's data directory is copied. After `age`, the member is killed and gets the copy back.
struct old_directory_fault {
  duration age = std::chrono::seconds{5};
  duration down = std::chrono::seconds{1};
  friend bool operator==(const old_directory_fault&, const old_directory_fault&) = default;
};

/// A node is killed and started without some of its files. The operator applies the remedy after `down`.
struct missing_files_fault {
  enum class kind : std::uint8_t { wal, log, identity };
  kind files = kind::wal;
  duration down = std::chrono::seconds{1};
  friend bool operator==(const missing_files_fault&, const missing_files_fault&) = default;
};

struct wrong_clock_fault {
  duration ahead_by = std::chrono::days{200};  ///< negative: behind
  duration lasts = std::chrono::seconds{10};
  bool at_boot = false;  ///< the node is killed first, so it sees no jump
  friend bool operator==(const wrong_clock_fault&, const wrong_clock_fault&) = default;
};

/// A second process runs at another address, on a copy of the node's data directory.
struct second_copy_fault {
  duration lasts = std::chrono::seconds{10};
  friend bool operator==(const second_copy_fault&, const second_copy_fault&) = default;
};

template <class Fault>
concept operator_mistake = std::same_as<Fault, wrong_config_fault> || std::same_as<Fault, old_directory_fault> ||
    std::same_as<Fault, missing_files_fault> || std::same_as<Fault, wrong_clock_fault> ||
    std::same_as<Fault, second_copy_fault>;

}  // namespace bv::sim

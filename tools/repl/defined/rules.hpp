#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "actors/runtime/entities/aggregate.hpp"
#include "protocols/schema/contract.hpp"
#include "tools/repl/lua/sandbox/machine.hpp"

namespace bv::repl {

/// `decide` and `evolve` of an aggregate, written in Lua. Shards decide on several
/// threads: each takes a machine of its own from a pool. Nothing stays in a machine
/// between two calls but the functions, so that it does not matter which one is taken.
class lua_rules {
 public:
  /// What a decision may use up: some 50 ms.
  static constexpr script_bounds bounds{std::size_t{64} << 20, 10'000'000};

  /// `text` is a chunk that returns {decide = …, evolve = …}. `contract` must outlive the rules. Errors: `script_failed`, `bad_declaration`.
  static result<std::unique_ptr<lua_rules>> load(const schema::aggregate_contract& contract, std::string text);

  /// Decides and evolves: messages in, messages out. An error leaves `state` as it was.
  result<std::vector<runtime::encoded_event>> decide(bytes& state, bytes_view command,
                                                     const runtime::context& about) const;
  result<void> evolve(bytes& state, bytes_view event) const;

 private:
  class lease;
  lua_rules(const schema::aggregate_contract& contract, std::string text)
      : contract_(contract), text_(std::move(text)) {}
  result<std::unique_ptr<machine>> make() const;
  result<std::unique_ptr<machine>> take() const;

  const schema::aggregate_contract& contract_;
  const std::string text_;
  mutable std::mutex mutex_;
  mutable std::vector<std::unique_ptr<machine>> idle_;
};

}  // namespace bv::repl

// A read model in memory, without a node: for unit tests, and for invariants that compare queries with a reference.
//
//     bv::memory_view model(holders());
//     BV_TRY(model.apply<card::contract>("c1", card::issued{"ada"}));
//     BV_ASSIGN(const auto page, model.query<holder_page>(list_holders{}, {.principal = "ada"}));
#pragma once

#include <bitvelocity/view.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace bv {

/// The caller of a query on a `memory_view`.
struct query_caller {
  std::string principal = {};
  timestamp now = {};
  std::vector<std::string> scopes = {};  ///< compared exactly
  std::string roles = {};                ///< separated by spaces
};

/// It has one tenant, no signals, no encryption and no other read models to `lookup`.
class memory_view {
 public:
  explicit memory_view(domain_view definition);

  /// Applies an event. An event of a type that the read model does not follow has no effect.
  template <class Contract>
  result<void> apply(const happened<typename Contract::event_type>& fact) {
    return apply_encoded(Contract::reflection(), fact.event.index(),
                         {fact.id, fact.version, fact.at, Contract::encode(fact.event), fact.principal});
  }
  /// Applies the next event of an entity.
  template <class Contract>
  result<void> apply(std::string_view id, const typename Contract::event_type& event, timestamp at = {},
                     std::string_view principal = {}) {
    return apply<Contract>({id, next_version(Contract::reflection(), id), at, event, principal});
  }

  /// Validates and runs a query. The contract's defaults are the struct's initial values.
  template <class Response, class Query>
  [[nodiscard]] result<Response> query(const Query& parameters, const query_caller& caller = {}) const {
    BV_ASSIGN(const auto encoded, ask_encoded(contract_of(parameters), encode(parameters), caller));
    Response response;
    BV_TRY(decode(encoded, response));
    return response;
  }
  /// The earlier name of `query`.
  template <class Response, class Query>
  [[nodiscard]] result<Response> ask(const Query& parameters, const query_caller& caller = {}) const {
    return query<Response>(parameters, caller);
  }

  /// `apply` and `query` for contracts that are known only at run time.
  result<void> apply_encoded(const schema::aggregate_contract& contract, std::size_t ordinal,
                             const happened<bytes>& fact);
  std::uint64_t next_version(const schema::aggregate_contract& contract, std::string_view id) const;
  result<bytes> ask_encoded(const schema::query_contract& contract, bytes_view parameters,
                            const query_caller& caller) const;

  /// The rows.
  [[nodiscard]] table contents() const;
  /// The number of rows that queries and `contents` have read so far.
  [[nodiscard]] std::uint64_t rows_read() const;
  /// Empties every `node_cache`, as a restart of the node does.
  void drop_caches();

 private:
  class store;

  domain_view definition_;
  std::shared_ptr<store> store_;
  std::vector<std::unique_ptr<runtime::query_handler>> queries_;
  std::map<std::string, std::uint64_t, std::less<>> versions_;
};

}  // namespace bv

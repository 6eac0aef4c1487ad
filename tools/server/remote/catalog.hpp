#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/schema/contract_files.hpp"
#include "sagas/engine/domain.hpp"
#include "tools/server/remote/batch.hpp"

namespace bv::remote {

/// The structs and queries of the files in `[remote] contracts`. Immutable once read; threads: any.
class declared_types {
 public:
  /// Errors: those of read_type_file(); `schema_invalid` if two files declare one name.
  static result<std::shared_ptr<const declared_types>> read(const std::vector<std::string>& files);

  /// Error `manifest_invalid`.
  [[nodiscard]] result<const schema::struct_type*> find_struct(std::string_view name) const;
  [[nodiscard]] result<const schema::query_contract*> find_query(std::string_view name) const;

  /// As handlers see them: see unveiled().
  std::map<std::string, const schema::struct_type*, std::less<>> structs;
  std::map<std::string, const schema::query_contract*, std::less<>> queries;
  const schema::struct_type no_fields{"the input", "", "", false, {}};

 private:
  std::vector<schema::contract_set> files_;
  schema::type_pool pool_;
};

/// An aggregate as remote sagas and read models see it. They get the internal fields only of remote aggregates.
struct visible_aggregate {
  explicit visible_aggregate(const schema::aggregate_contract& contract, bool is_remote);

  [[nodiscard]] const schema::aggregate_contract& contract() const { return *types.whole; }
  [[nodiscard]] const schema::struct_type& state() const { return remote ? *types.state : contract().state(); }
  [[nodiscard]] const schema::struct_type& event() const { return remote ? *types.event : contract().event_root(); }

  handlers_contract types;
  bool remote;
};

struct followed_event {
  const visible_aggregate* aggregate = nullptr;
  std::uint16_t ordinal = 0;
};

/// What remote sagas and read models can refer to, in any language. It is filled once, after all domains have loaded,
/// and is immutable from then on. Threads: any.
class catalog {
 public:
  void fill(const std::vector<domain>& all);
  /// For the contract of each remote aggregate. The catalog must not own the aggregate itself, which owns a link.
  void keep(std::shared_ptr<const void> owner) { owners_.push_back(std::move(owner)); }

  /// Errors: `unknown_type`, `unknown_query`, `saga_definition_unknown`, `unknown_event`.
  [[nodiscard]] result<const visible_aggregate*> find_aggregate(std::string_view name) const;
  [[nodiscard]] result<const schema::query_contract*> find_query(std::string_view name) const;
  /// The name of the saga's domain.
  [[nodiscard]] result<const std::string*> find_saga(std::string_view name) const;
  /// `name`: "show.sold".
  [[nodiscard]] result<followed_event> find_event(std::string_view name) const;

  std::map<std::string, visible_aggregate, std::less<>> aggregates;
  std::multimap<std::string, const schema::query_contract*, std::less<>> queries;

 private:
  std::map<std::string, std::string, std::less<>> domains_of_sagas_;
  std::vector<std::shared_ptr<const void>> owners_;  ///< of the contracts: a response may arrive while the node stops
};

/// What the definitions of one manifest share.
struct handler_context {
  std::shared_ptr<const declared_types> types;
  std::shared_ptr<const catalog> known;
  /// As handler_link::send(). It owns the link, so a callback of a call must not own the context.
  std::function<void(json_call, runtime::remote_type::outcome_handler)> send;
  bool is_synchronous = false;  ///< `send` has the outcome before it returns

  /// Sends a json_call. `read` turns its result into a result<Response>; it and `done` run on any thread.
  template <class Response, class Read>
  void ask(std::string name, std::string object, Read read, std::function<void(result<Response>)> done,
           std::shared_ptr<follow_up> next = {}) const {
    const auto response = std::make_shared<std::optional<Response>>();
    auto keep = [response, read = std::move(read)](const schema::json_node& node) -> result<void> {
      BV_ASSIGN(*response, read(node));
      return {};
    };
    send({std::move(name), std::move(object), std::move(keep), std::move(next)},
         [response, done = std::move(done)](const result<runtime::remote_outcome>& outcome) {
           outcome ? done(std::move(**response)) : done(failure(outcome.error()));
         });
  }
};

/// The metadata of an event for a handler, as a JSON object.
std::string metadata_of(const runtime::logged_event& event);

}  // namespace bv::remote

#include <algorithm>
#include <bitvelocity/memory_view.hpp>

namespace bv {

class memory_view::store final : public runtime::projection_view {
 public:
  /// The handlers' access, which rows_read does not count.
  struct writer final : runtime::projection_rows {
    result<std::optional<bytes>> get(bytes_view key) const override {
      const auto found = by_key.find(key);
      return found == by_key.end() ? std::nullopt : std::optional(found->second);
    }
    void put(bytes key, bytes value) override { by_key.insert_or_assign(std::move(key), std::move(value)); }
    void remove(bytes key) override { by_key.erase(key); }
    result<void> scan(bytes_view from, bytes_view until, bool reverse,
                      const std::function<bool(bytes_view, bytes_view)>& visit) const override {
      auto first = by_key.lower_bound(from);
      auto last = until.empty() ? by_key.end() : by_key.lower_bound(until);
      while (first != last) {
        const auto& [key, value] = reverse ? *--last : *first++;
        if (!visit(key, value)) break;
      }
      return {};
    }

    std::map<bytes, bytes, std::less<>> by_key;
  };

  result<std::optional<bytes>> get(bytes_view key) const override {
    if (!key.starts_with('\0')) ++rows_read;  // not the runtime's rows
    return written.get(key);
  }
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    return written.scan(from, until, reverse, [&](bytes_view key, bytes_view value) {
      ++rows_read;
      return visit(key, value);
    });
  }
  runtime::projection_status status() const override { return {.name = "memory", .failed = {}}; }

  writer written;
  mutable std::uint64_t rows_read = 0;
};

memory_view::memory_view(domain_view definition)
    : definition_(std::move(definition)), store_(std::make_shared<store>()) {
  drop_caches();
}

table memory_view::contents() const { return {*store_, entity_key::default_tenant, std::string_view()}; }

std::uint64_t memory_view::rows_read() const { return store_->rows_read; }

void memory_view::drop_caches() {
  queries_.clear();
  for (const auto& make : definition_.queries) queries_.push_back(make(store_));
}

result<void> memory_view::apply_encoded(const schema::aggregate_contract& contract, std::size_t ordinal,
                                        const happened<bytes>& fact) {
  runtime::logged_event logged;
  BV_ASSIGN(logged.entity, entity_key::make(entity_key::default_tenant, contract.name(), fact.id));
  logged.version = fact.version;
  logged.ordinal = static_cast<std::uint16_t>(ordinal);
  logged.payload = fact.event;
  logged.at = fact.at;
  logged.principal = fact.principal;
  versions_[join_key({contract.name(), fact.id})] = fact.version;
  if (!runtime::wanted(definition_.rules->interests(), contract.name(), logged.ordinal)) return {};
  return definition_.rules->apply(logged, store_->written);
}

std::uint64_t memory_view::next_version(const schema::aggregate_contract& contract, std::string_view id) const {
  const auto found = versions_.find(join_key({contract.name(), id}));
  return found == versions_.end() ? 1 : found->second + 1;
}

result<bytes> memory_view::ask_encoded(const schema::query_contract& contract, bytes_view parameters,
                                       const query_caller& caller) const {
  const auto handler =
      std::ranges::find_if(queries_, [&](const auto& query) { return &query->contract() == &contract; });
  BV_ASSERT(handler != queries_.end(), "the read model has this query");
  runtime::asking request;
  request.principal = caller.principal;
  request.now = caller.now;
  request.roles = caller.roles;
  request.grants = [&](std::string_view scope) { return std::ranges::count(caller.scopes, scope) > 0; };
  return (*handler)->answer(parameters, request, entity_key::default_tenant);
}

}  // namespace bv

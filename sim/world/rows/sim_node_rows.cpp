// A simulated node's read models, as checkers and playbooks read them.
#include <algorithm>
#include <memory>
#include <optional>
#include <string>

#include "runtime/shard_rows/gathered_view.hpp"
#include "sim/world/sim_node.hpp"
#include "sim/world/sim_node_process.hpp"

namespace bv::sim {
namespace {

std::shared_ptr<const runtime::gathered_view> tagged_table_of(const runtime::node& node, std::string_view name) {
  const auto served = std::dynamic_pointer_cast<const runtime::served_projection>(node.projection_of(name));
  return served ? std::dynamic_pointer_cast<const runtime::gathered_view>(served->source()) : nullptr;
}

}  // namespace

result<std::map<std::string, read_model_rows>> sim_node::read_models() const {
  // The runtime's own rows, which come first, are none of the read model's.
  static const bytes first_key(1, '\1'), after_last_key(1, '\xff');
  std::map<std::string, read_model_rows> all;
  for (const auto& one : process_->actors->metrics().projections) {
    if (!one.failed.empty()) return failure(error_kind::internal, "read_model_stopped", one.failed, one.name);
    const auto collect = [&rows = all[one.name]](bytes_view key, bytes_view value) {
      rows.emplace(key, value);
      return true;
    };
    const auto tagged = tagged_table_of(*process_->actors, one.name);
    // Rows of other shards are included, so that a checker notices if they were not removed.
    BV_TRY(tagged ? tagged->scan_local(first_key, after_last_key, false, std::vector(tagged->ready().size(), true),
                                       collect)
                  : process_->actors->projection_of(one.name)->scan(first_key, after_last_key, false, collect));
  }
  return all;
}

std::vector<bool> sim_node::shards_of(std::string_view read_model) const {
  const auto tagged = tagged_table_of(*process_->actors, read_model);
  return tagged ? tagged->ready() : std::vector<bool>();
}

/// A query that needs rows of other nodes fails with `rows_pending` until the same call is made after they have arrived.
result<bytes> sim_node::answer(std::string_view query, bytes_view parameters, const runtime::caller& from,
                               std::string_view tenant) const {
  const auto handlers = process_->queries();
  const auto handler = std::ranges::find_if(handlers, [&](const auto& one) { return one->contract().name() == query; });
  if (handler == handlers.end())
    return failure(error_kind::not_found, "unknown_query", "there is no query '" + std::string(query) + "'");
  const auto key = std::string(query).append(" ").append(tenant).append(" ").append(parameters);
  auto& open = process_->open_queries[key];
  if (!open) open = std::make_shared<process::open_query>(process::open_query{.began = node_time().now()});
  const auto call = open;
  if (!call->fetched && call->fetched.error().code == "rows_pending") return failure(call->fetched.error());
  process_->open_queries.erase(key);
  BV_TRY(call->fetched);
  const remote_row_scope reads(call->rows, false);
  auto response = (*handler)->answer(parameters, {from, call->began}, tenant);
  if (!reads.is_pending()) return response;
  process_->open_queries.emplace(key, call);
  call->fetched = failure(response.error());
  call->rows->fetch([call](result<void> outcome) { call->fetched = std::move(outcome); });
  return response;
}

}  // namespace bv::sim

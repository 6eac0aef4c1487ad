#include "protocols/mqtt/domain/broker/client_list.hpp"

#include <algorithm>

#include "protocols/mqtt/domain/rules/stored_rows.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t listed_filters_max = 10, listed_groups_max = 1000;
/// What a page with a filter examines.
constexpr std::size_t filtered_sessions_max = 4096;

clients::list_mqtt_clients with_sorted_principals(clients::list_mqtt_clients query) {
  std::ranges::sort(query.principal);
  return query;
}

void add_subscriptions(clients::mqtt_client& client, const broker::session& session) {
  client.subscriptions += static_cast<std::uint32_t>(session.subscriptions.size());
  client.queued += static_cast<std::uint64_t>(std::ranges::count_if(session.deliveries, needs_message));
  for (const auto& subscription : session.subscriptions)
    if (client.filters.size() < listed_filters_max) client.filters.push_back(subscription.filter);
}

clients::mqtt_client describe_session(const broker::session& session) {
  clients::mqtt_client client{.client_id = session.client_id,
                              .principal = session.principal,
                              .partition = partition_id(partition_of(session.number)),
                              .connected = session.lease != 0,
                              .address = session.address,
                              .since = session.changed_at,
                              .expiry_seconds = session.expiry_seconds};
  add_subscriptions(client, session);
  return client;
}

result<std::uint64_t> count_stored(const runtime::projection_view& rows, const bytes& prefix, const bytes& queue_key) {
  if (queue_key.empty()) return 0;
  BV_ASSIGN(const auto stored, rows.get(prefix + queue_key));
  const auto queue = row_from<queue_row>(stored);
  std::uint64_t count = 0;
  const auto add = [&](const bytes& stream_key, const stream_position& position) -> result<void> {
    BV_ASSIGN(const auto header, rows.get(prefix + stream_key));
    count += position.count_in(row_from<stream_row>(header));
    return {};
  };
  if (queue.spill_stream != 0) BV_TRY(add(row_key::spill_stream(queue.spill_stream), {}));
  for (const auto& [filter, position] : queue.positions) BV_TRY(add(row_key::filter_stream(filter), position));
  return count;
}

}  // namespace

client_list::client_list(tenant_broker& broker, std::string_view tenant, clients::list_mqtt_clients query)
    : tenant_(tenant),
      query_(with_sorted_principals(std::move(query))),
      examined_max_(query_.queued ? filtered_sessions_max : query_.limit + 1) {
  add_from_memory(broker);
  const auto& main = broker.store(main_partition);
  page_.partitions = main.partitions();
  page_.retained = main.retained().size() + (main.rows() ? main.rows()->retained : 0);
  for (const auto& [filter, group] : main.groups()) {
    if (query_.cursor || page_.groups.size() == listed_groups_max) break;
    const auto connected =
        std::ranges::count_if(group.members, [&](auto member) { return main.find_session(member)->lease != 0; });
    page_.groups.push_back({filter, static_cast<std::uint32_t>(group.members.size()),
                            static_cast<std::uint32_t>(connected), broker.queues().groups().at(filter).backlog.size()});
    group_queues_.push_back(group.diverted ? row_key::group_queue(filter) : bytes());
  }
}

bool client_list::is_wanted(const broker::session& session) const {
  return session.client_id > query_.cursor.value_or("") && session.client_id.starts_with(query_.prefix.value_or("")) &&
         (!query_.connected || session.lease != 0) &&
         (query_.principal.empty() || std::ranges::binary_search(query_.principal, session.principal));
}

bytes client_list::key_prefix(std::string_view partition) const {
  return row_key::prefix_of(entity_key::trusted(tenant_, broker_type, partition));
}

/// Sessions after this one may be missing, so they belong to the next page.
void client_list::cut_after(const std::string& client_id) {
  if (!page_.next_cursor || client_id < *page_.next_cursor) page_.next_cursor = client_id;
}

void client_list::add_from_memory(tenant_broker& broker) {
  std::vector<const broker::session*> wanted;
  for (const auto& link : broker.links()) {
    const auto& store = link->store();
    page_.sessions += store.sessions().size() - store.companions().size() + (store.rows() ? store.rows()->sessions : 0);
    for (const auto& [number, session] : store.sessions()) {
      if (session.companion_of != 0) continue;
      page_.connected_clients += session.lease != 0 ? 1 : 0;
      if (is_wanted(session)) wanted.push_back(&session);
    }
  }
  if (wanted.size() > examined_max_) {
    const auto last = wanted.begin() + static_cast<std::ptrdiff_t>(examined_max_) - 1;
    std::ranges::nth_element(wanted, last, {}, &broker::session::client_id);
    cut_after((*last)->client_id);
    wanted.resize(examined_max_);
  }
  const auto& main = broker.store(main_partition);
  for (const auto* const session : wanted) {
    auto client = describe_session(*session);
    if (client.connected) client.node = broker.store(partition_of(session->number)).find_lease(session->lease)->node;
    client.queued += broker.queues().subscriber_of(session->number).queue.size();
    if (const auto companion = main.companions().find(session->number); companion != main.companions().end())
      add_subscriptions(client, *main.find_session(companion->second));
    sessions_[session->client_id] = {std::move(client),
                                     session->diverted ? row_key::session_queue(session->number) : bytes()};
  }
}

result<void> client_list::add_parked(const runtime::projection_view& rows, std::uint16_t partition) {
  const auto prefix = key_prefix(partition_id(partition));
  const auto first = std::max(query_.prefix.value_or(""), query_.cursor ? *query_.cursor + '\0' : "");
  const auto count_max = query_.principal.empty() ? examined_max_ : filtered_sessions_max;
  std::size_t count = 0;
  return rows.scan_first(
      prefix + row_key::session(first), prefix + row_key::session(query_.prefix.value_or("") + '\xFF'), false,
      count_max, [&](bytes_view, bytes_view value) {
        broker::session session;
        if (!broker::decode(value, session)) return true;
        if (page_.next_cursor && session.client_id > *page_.next_cursor) return false;
        if (is_wanted(session))
          sessions_[session.client_id] = {describe_session(session), row_key::session_queue(session.number)};
        if (++count == count_max) cut_after(session.client_id);
        return count < count_max;
      });
}

result<clients::mqtt_clients_page> client_list::finish(const runtime::projection_view& rows) && {
  for (std::uint16_t partition = 0; partition < page_.partitions && !query_.connected; ++partition)
    BV_TRY(add_parked(rows, partition));
  std::size_t examined = 0;
  for (auto next = sessions_.begin(); next != sessions_.end(); ++next) {
    if (page_.next_cursor && next->first > *page_.next_cursor) break;
    if (page_.items.size() == query_.limit || examined++ == filtered_sessions_max) {
      page_.next_cursor = std::prev(next)->first;
      break;
    }
    auto& [client, queue] = next->second;
    BV_ASSIGN(const auto stored, count_stored(rows, key_prefix(client.partition), queue));
    client.queued += stored;
    if (client.queued > 0 || !query_.queued) page_.items.push_back(std::move(client));
  }
  for (std::size_t index = 0; index < page_.groups.size(); ++index) {
    BV_ASSIGN(const auto stored, count_stored(rows, key_prefix(broker_id), group_queues_[index]));
    page_.groups[index].queued += stored;
  }
  return std::move(page_);
}

}  // namespace bv::mqtt

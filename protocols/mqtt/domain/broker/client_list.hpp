// Lists a tenant's sessions in two steps: those in memory on the server's thread, and then the rows on a thread that may
// wait for the disk and for other nodes.
#pragma once

#include "protocols/mqtt/domain/broker/tenant_broker.hpp"
#include "protocols/mqtt/domain/contracts/clients.hpp"

namespace bv::mqtt {

class client_list {
 public:
  /// The broker must be loaded.
  client_list(tenant_broker& broker, std::string_view tenant, clients::list_mqtt_clients query);

  /// `rows` must have the events that the broker had.
  result<clients::mqtt_clients_page> finish(const runtime::projection_view& rows) &&;

 private:
  struct listed {
    clients::mqtt_client client;
    bytes queue = {};  ///< the key of its stored queue; empty if it has none
  };

  [[nodiscard]] bool is_wanted(const broker::session& session) const;
  [[nodiscard]] bytes key_prefix(std::string_view partition) const;
  void add_from_memory(tenant_broker& broker);
  result<void> add_parked(const runtime::projection_view& rows, std::uint16_t partition);
  void cut_after(const std::string& client_id);

  const std::string tenant_;
  const clients::list_mqtt_clients query_;
  const std::size_t examined_max_;  ///< of the sessions in memory, and of each partition's rows
  clients::mqtt_clients_page page_;
  std::map<std::string, listed, std::less<>> sessions_;
  std::vector<bytes> group_queues_;
};

}  // namespace bv::mqtt

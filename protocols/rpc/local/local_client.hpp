#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocols/edge/door/door.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::rpc {

/// A node of the same process.
class local_client final : public node_client {
 public:
  /// `in` must outlive it.
  local_client(edge::door& in, edge::caller who);
  /// For somebody of this process, who is believed.
  local_client(edge::door& in, std::string_view principal);
  /// Not from a handler.
  ~local_client() override;

  /// A client of the same node for somebody else, with the same thread for following the log.
  [[nodiscard]] std::unique_ptr<node_client> for_caller(edge::caller who) const;
  [[nodiscard]] std::unique_ptr<node_client> for_principal(std::string principal) const override;
  [[nodiscard]] std::string own_tenant() const override;

  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& aggregates() const override;
  [[nodiscard]] const std::vector<const schema::query_contract*>& queries() const override;
  runtime::gateway& entities() override;
  void ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                 answer_handler<bytes> answer) override;
  void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               answer_handler<std::vector<runtime::logged_event>> answer) override;
  std::shared_ptr<void> follow(follow_request what, std::function<void(result<followed_events>)> seen) override;
  void cluster(answer_handler<std::string> answer) override;
  void try_out(runtime::command_request request, answer_handler<std::string> answer) override;

 private:
  struct parts;
  local_client(std::shared_ptr<parts> shared, edge::caller who);

  std::shared_ptr<parts> parts_;
  const edge::caller who_;
  std::unique_ptr<runtime::gateway> entities_;
};

}  // namespace bv::rpc

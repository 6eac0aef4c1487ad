#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocols/edge/local_node.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::rpc {

using edge::local_node;

struct local_options {
  unsigned blocking_threads = 2;            ///< for queries and histories, which may touch the disk
  std::size_t blocking_waiting_max = 1024;  ///< questions that wait for such a thread; beyond: `too_many_queries`
};

/// A node of the same process.
class local_client final : public node_client {
 public:
  /// `principal` must not be empty: that would be the system itself.
  local_client(local_node node, std::string principal, const local_options& how = {});
  /// Answers what was asked of the threads of its own, then ends them if no other client has them. Not from a handler.
  ~local_client() override;

  /// A client of the same node for somebody else, with the same threads.
  [[nodiscard]] std::unique_ptr<node_client> for_principal(std::string principal) const override;

  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& aggregates() const override;
  [[nodiscard]] const std::vector<const schema::query_contract*>& queries() const override;
  runtime::gateway& entities() override;
  void ask_query(std::string_view name, bytes parameters, answer_handler<bytes> answer) override;
  void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               answer_handler<std::vector<runtime::logged_event>> answer) override;
  std::shared_ptr<void> follow(follow_request what, std::function<void(result<followed_events>)> seen) override;
  void cluster(answer_handler<std::string> answer) override;

 private:
  struct parts;
  local_client(std::shared_ptr<parts> shared, std::string principal);

  std::shared_ptr<parts> parts_;
  const std::string principal_;
  std::unique_ptr<runtime::gateway> entities_;
};

}  // namespace bv::rpc

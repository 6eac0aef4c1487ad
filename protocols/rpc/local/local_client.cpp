#include "protocols/rpc/local/local_client.hpp"

#include <algorithm>
#include <exception>

#include "protocols/edge/cluster_json.hpp"
#include "protocols/edge/worker_pool.hpp"
#include "protocols/rpc/local/client_gateway.hpp"
#include "protocols/rpc/local/log_follower.hpp"
#include "protocols/schema/nearest.hpp"

namespace bv::rpc {

struct local_client::parts {
  parts(local_node of, const local_options& how)
      : node(std::move(of)), blocking(how.blocking_threads, how.blocking_waiting_max), log(node.events) {
    std::ranges::sort(node.aggregates, {}, [](const auto* one) { return std::string_view(one->name()); });
    std::ranges::sort(node.queries, {}, [](const auto& one) { return std::string_view(one->contract().name()); });
    for (const auto& one : node.queries) queries.push_back(&one->contract());
  }

  local_node node;
  std::vector<const schema::query_contract*> queries;
  edge::worker_pool blocking;
  log_follower log;

  result<std::shared_ptr<const runtime::query_handler>> query(std::string_view name) const;

  /// The same once the node has all that anybody was told before.
  template <class T, class Make>
  static void answer_when_level(const std::shared_ptr<parts>& of, answer_handler<T> answer, Make make) {
    of->node.entities.when_current({}, [weak = std::weak_ptr(of), answer = std::move(answer),
                                        make = std::move(make)](const result<void>& current) {
      const auto there = weak.lock();
      if (!there) return answer(failure(error_kind::unavailable, "stopping", "the client is gone"));
      current ? there->template answer_later<T>(answer, make) : answer(failure(current.error()));
    });
  }

  /// Answers with what `make` gives, on a thread that may block.
  template <class T, class Make>
  void answer_later(answer_handler<T> answer, Make make) {
    const bool taken = blocking.run([answer, make = std::move(make)] {
      try {
        answer(make());
      } catch (const std::exception& fault) {
        answer(failure(error_kind::internal, "internal", std::string("the answer could not be made: ") + fault.what()));
      }
    });
    if (!taken)
      answer(failure({error_kind::overloaded, "too_many_queries", "too many queries wait for an answer", {}, 1000}));
  }
};

result<std::shared_ptr<const runtime::query_handler>> local_client::parts::query(std::string_view name) const {
  std::vector<std::string_view> known;
  for (const auto& one : node.queries) {
    if (one->contract().name() == name) return one;
    known.push_back(one->contract().name());
  }
  const auto near = schema::nearest_name(name, known);
  return failure(error_kind::not_found, "unknown_query",
                 "there is no query '" + std::string(name) + "'" +
                     (near.empty() ? "" : "; did you mean " + std::string(near) + "?"));
}

local_client::local_client(local_node node, std::string principal, const local_options& how)
    : local_client(std::make_shared<parts>(std::move(node), how), std::move(principal)) {}

local_client::local_client(std::shared_ptr<parts> shared, std::string principal)
    : parts_(std::move(shared)),
      principal_(std::move(principal)),
      entities_(make_client_gateway(parts_->node.entities, principal_)) {}

local_client::~local_client() = default;

std::unique_ptr<node_client> local_client::for_principal(std::string principal) const {
  return std::unique_ptr<node_client>(new local_client(parts_, std::move(principal)));
}

const std::vector<const schema::aggregate_contract*>& local_client::aggregates() const {
  return parts_->node.aggregates;
}
const std::vector<const schema::query_contract*>& local_client::queries() const { return parts_->queries; }
runtime::gateway& local_client::entities() { return *entities_; }

void local_client::ask_query(std::string_view name, bytes parameters, answer_handler<bytes> answer) {
  auto found = parts_->query(name);
  if (!found) return answer(failure(found.error()));
  parts::answer_when_level<bytes>(
      parts_, std::move(answer), [query = *std::move(found), parameters = std::move(parameters), from = principal_] {
        return query->answer(parameters, {.principal = from, .trace = {}, .correlation = {}},
                             entity_key::default_tenant);
      });
}

void local_client::history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
                           answer_handler<std::vector<runtime::logged_event>> answer) {
  if (std::ranges::none_of(parts_->node.aggregates, [&](const auto* one) { return one->name() == entity.type(); }))
    return answer(failure(error_kind::not_found, "unknown_type",
                          "there is no aggregate type '" + std::string(entity.type()) + "'"));
  parts::answer_when_level<std::vector<runtime::logged_event>>(
      parts_, std::move(answer), [&events = parts_->node.events, entity, after_version, count_max] {
        return events.history(entity, after_version, count_max);
      });
}

std::shared_ptr<void> local_client::follow(follow_request what, std::function<void(result<followed_events>)> seen) {
  return parts_->log.follow(std::move(what), std::move(seen));
}

void local_client::cluster(answer_handler<std::string> answer) {
  const auto& node = parts_->node;
  answer(edge::cluster_json(node.cluster ? node.cluster() : runtime::cluster_status{}, node.events, node.name));
}

}  // namespace bv::rpc

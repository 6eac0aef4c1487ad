#include "protocols/http/endpoint.hpp"

#include <exception>
#include <utility>

#include "protocols/edge/worker_pool.hpp"
#include "protocols/http/core/problem.hpp"

namespace bv::http {

response endpoint::refusal(std::string_view, const error& why, std::string_view correlation) const {
  return problem(why, correlation);
}

void answer_from_worker(edge::worker_pool& blocking, const reply& answer, std::function<result<response>()> make) {
  const bool taken = blocking.run([answer, make = std::move(make)] {
    try {
      auto made = make();
      made ? answer.send(*std::move(made)) : answer.fail(made.error());
    } catch (const std::exception&) {
      answer.fail({error_kind::internal, "internal", "the response could not be created", {}});
    }
  });
  if (!taken)
    answer.fail({error_kind::overloaded, "too_many_queries", "too many queries are queued; retry shortly", {}, 1000});
}

}  // namespace bv::http

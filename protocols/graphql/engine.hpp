#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>

#include "protocols/graphql/contracts/served_schema.hpp"
#include "protocols/graphql/request.hpp"
#include "protocols/graphql/settings.hpp"
#include "protocols/graphql/shelf.hpp"

namespace bv::graphql {

inline constexpr std::string_view wire_name = "graphql";

/// From a request to a plan, for all ways by which requests come. Threads: any.
class engine {
 public:
  /// `in` must outlive it. Errors: those of read_persisted(), whose last is also for a document that is wrong.
  static result<std::unique_ptr<engine>> make(edge::door& in, settings how);

  /// Faults: those of parse(), validate() and make_plan(); `PERSISTED_QUERY_NOT_FOUND`, `wrong_hash`, `persisted_only`.
  checked<std::shared_ptr<const plan>> prepare(const request& asked, const edge::caller& who);

  [[nodiscard]] const served_schema& served() const { return *served_; }

  edge::door& door;
  std::atomic<std::uint64_t> requests{0}, requests_refused{0};

 private:
  engine(edge::door& in, settings how);
  checked<shelf::kept> document_of(const request& asked, const edge::caller& who);
  [[nodiscard]] checked<shelf::kept> read(std::string_view text, bool suggests) const;

  const settings how_;
  const std::unique_ptr<const served_schema> served_;
  std::map<std::string, shelf::kept, std::less<>> persisted_;
  std::map<std::string_view, shelf::kept> persisted_by_text_;
  shelf by_text_, by_hash_;
};

}  // namespace bv::graphql

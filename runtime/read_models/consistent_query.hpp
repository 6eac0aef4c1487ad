// A consistent query waits only for the read models that it uses. Its own is known, but it can look into any other by
// name. So its reads are observed: if it finds another read model behind, the response is discarded, and the query
// runs again after waiting for that one too. Later calls of the query wait for it from the start.
//
// A query also runs again after fetching rows from other nodes, if its thread may not wait for them.
#pragma once

#include <functional>
#include <mutex>
#include <optional>
#include <string_view>

#include "base/threads/remote_rows.hpp"
#include "runtime/log/served_projection.hpp"
#include "runtime/query.hpp"

namespace bv::runtime {

/// A query that reports each read model that it uses besides its own. Threads: any.
class observed_query : public query_handler {
 public:
  /// Is called before the read model is read.
  using observer = std::function<void(const projection_view&)>;

  /// `own` may be null. The read models must outlive this object.
  explicit observed_query(const projection_view* own);

  /// As answer().
  virtual result<bytes> answer_observed(bytes_view parameters, const asking& from, std::string_view tenant,
                                        const observer& on_use) const = 0;

 private:
  friend class consistent_query;

  [[nodiscard]] read_model_list models() const;
  void add_model(const served_projection& model) const;

  mutable std::mutex mutex_;
  mutable read_model_list models_;  ///< its own first; null if that is not a node's
};

/// One call of a query that must see every write that was acknowledged before it. A query that is not an observed_query
/// waits for all read models. The arguments must outlive it. Threads: one at a time.
class consistent_query {
 public:
  consistent_query(gateway& entities, const query_handler& query)
      : entities_(entities), query_(query), observed_(dynamic_cast<const observed_query*>(&query)) {}

  /// Calls `done`, on any thread, when answer() can be called. Errors: those of gateway::when_current().
  void prepare(std::function<void(result<void>)> done);
  /// Nothing if prepare() must be called again: at most once for each read model, and for each remote read.
  /// Without prepare() before the first call, it is a stale read.
  std::optional<result<bytes>> answer(bytes_view parameters, const asking& from, std::string_view tenant);
  /// Whether prepare() will only fetch rows. A stale read must call it then, too.
  [[nodiscard]] bool lacks_rows() const { return lacks_rows_; }
  /// For a function of `asking` that looks into read models unobserved. Call it during answer().
  void use_all_models();

 private:
  result<bytes> run(bytes_view parameters, const asking& from, std::string_view tenant);
  void use(const projection_view& view);

  gateway& entities_;
  const query_handler& query_;
  const observed_query* const observed_;
  read_model_list awaited_;  ///< null: all, or none for a stale read
  bool uses_all_ = false, must_repeat_ = false, is_consistent_ = false, lacks_rows_ = false;
  std::shared_ptr<remote_rows> fetched_;
  timestamp first_run_at_;  ///< later runs keep this time, so that they ask for the same rows
};

}  // namespace bv::runtime

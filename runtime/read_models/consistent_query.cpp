#include "runtime/read_models/consistent_query.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace bv::runtime {

observed_query::observed_query(const projection_view* own) {
  if (const auto* const served = dynamic_cast<const served_projection*>(own))
    models_ = std::make_shared<const std::vector<const served_projection*>>(1, served);
}

read_model_list observed_query::models() const {
  const std::lock_guard lock(mutex_);
  return models_;
}

void observed_query::add_model(const served_projection& model) const {
  const std::lock_guard lock(mutex_);
  if (std::ranges::count(*models_, &model) > 0) return;
  auto extended = std::make_shared<std::vector<const served_projection*>>(*models_);
  extended->push_back(&model);
  models_ = std::move(extended);
}

void consistent_query::prepare(std::function<void(result<void>)> done) {
  if (lacks_rows_) return fetched_->fetch(std::move(done));
  is_consistent_ = true;
  auto catch_up = [&query = query_, done = std::move(done)](const result<void>& current) {
    current ? query.when_caught_up(done) : done(current);
  };
  const auto models = awaited_ = observed_ != nullptr && !uses_all_ ? observed_->models() : nullptr;
  if (!models) return entities_.when_current({}, std::move(catch_up));
  models->front()->when_current(models, std::move(catch_up));
}

std::optional<result<bytes>> consistent_query::answer(bytes_view parameters, const asking& from,
                                                      std::string_view tenant) {
  std::optional<asking> as_before;
  if (fetched_) as_before.emplace(from).now = first_run_at_;
  first_run_at_ = as_before ? as_before->now : from.now;
  must_repeat_ = false;
  const remote_row_scope reads(fetched_, is_consistent_);
  auto response = run(parameters, as_before ? *as_before : from, tenant);
  const bool lacks_model = must_repeat_ && awaited_;
  lacks_rows_ = reads.is_pending() && !lacks_model;
  if (lacks_model || lacks_rows_) return std::nullopt;
  if (reads.failed) return failure(*reads.failed);
  return response;
}

result<bytes> consistent_query::run(bytes_view parameters, const asking& from, std::string_view tenant) {
  if (!awaited_) return query_.answer(parameters, from, tenant);
  return observed_->answer_observed(parameters, from, tenant, [this](const auto& view) { use(view); });
}

void consistent_query::use(const projection_view& view) {
  const auto* const model = dynamic_cast<const served_projection*>(&view);
  if (model == nullptr || std::ranges::count(*awaited_, model) > 0 || model->is_current()) return;
  observed_->add_model(*model);
  must_repeat_ = true;
}

void consistent_query::use_all_models() { uses_all_ = must_repeat_ = true; }

}  // namespace bv::runtime

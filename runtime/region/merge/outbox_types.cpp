#include "runtime/region/merge/outbox_types.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/schema/contract.hpp"
#include "runtime/entities/remote_type.hpp"

namespace bv::runtime::outbox {

result<std::vector<event>> decide(const state& current, const command& cmd, const context& /*ctx*/) {
  const auto* const progress = std::get_if<confirm>(&cmd);
  if (!progress || progress->through <= current.through) return std::vector<event>{};
  return std::vector<event>{confirmed{progress->through, progress->mirror_time}};
}

void evolve(state& current, const event& happened) {
  if (const auto* const progress = std::get_if<confirmed>(&happened)) current.through = progress->through;
}

}  // namespace bv::runtime::outbox

namespace bv::runtime::region {
namespace {

constexpr std::string_view outbox_marker = "bv_outbox:";

/// The contract of a mergeable type without its rules or its state.
class stateless_type final : public aggregate_type {
 public:
  explicit stateless_type(std::shared_ptr<const aggregate_type> original) : original_(std::move(original)) {}

  const schema::aggregate_contract& contract() const override { return original_->contract(); }
  std::unique_ptr<entity_state> create() const override { return std::make_unique<entity_state>(); }
  result<std::vector<encoded_event>> handle(entity_state& /*state*/, bytes_view /*command*/,
                                            const context& /*ctx*/) const override {
    return failure(error_kind::invalid, "not_mergeable", "the outbox accepts only decided events");
  }
  result<void> replay(entity_state& /*state*/, bytes_view /*payload*/) const override { return {}; }
  bool upcasts() const override { return false; }
  bytes encode(const entity_state& /*state*/) const override { return {}; }
  result<std::unique_ptr<entity_state>> decode(bytes_view /*data*/) const override { return create(); }
  timestamp wake_at(const entity_state& /*state*/) const override { return {}; }
  bytes wake_command(const entity_state& /*state*/) const override { return {}; }

 private:
  const std::shared_ptr<const aggregate_type> original_;
};

}  // namespace

type_list mergeable_types(const type_list& all) {
  auto mergeable = all;
  std::erase_if(mergeable, [](const auto& type) {
    return std::ranges::none_of(type->contract().commands(), &schema::command_type::mergeable) ||
           dynamic_cast<const remote_type*>(type.get()) != nullptr;
  });
  return mergeable;
}

type_list outbox_types(const type_list& mergeable) {
  type_list types;
  types.reserve(mergeable.size() + 1);
  types.push_back(std::make_shared<typed_aggregate<outbox::contract>>());
  for (const auto& type : mergeable) types.push_back(std::make_shared<stateless_type>(type));
  return types;
}

const entity_key& outbox_progress_key() {
  static const auto key =
      entity_key::trusted(entity_key::default_tenant, outbox::contract::reflection().name(), "progress");
  return key;
}

std::string format_outbox_correlation(const outbox_correlation& parts) {
  return std::string(outbox_marker) + std::to_string(parts.mirror_time.ns) + " " + parts.correlation;
}

std::optional<outbox_correlation> parse_outbox_correlation(std::string_view text) {
  const auto separator = text.find(' ');
  if (!text.starts_with(outbox_marker) || separator == std::string_view::npos) return std::nullopt;
  outbox_correlation parts;
  std::from_chars(text.data() + outbox_marker.size(), text.data() + separator, parts.mirror_time.ns);
  parts.correlation = text.substr(separator + 1);
  return parts;
}

}  // namespace bv::runtime::region

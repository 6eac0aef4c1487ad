#include "runtime/common/with_lookup.hpp"

namespace bv::runtime {
namespace {

class replaced_facts final : public facts {
 public:
  replaced_facts(const context& ctx, const row_lookup& lookup) : ctx_(ctx), lookup_(lookup) {}

  std::optional<bytes> find(std::string_view model, std::string_view key) const override {
    return lookup_(ctx_, model, key);
  }
  std::shared_ptr<const void> find_cached(std::string_view key) const override { return ctx_.known.find_cached(key); }
  void cache(std::string_view key, const std::shared_ptr<const void>& value) const override {
    ctx_.known.cache(key, value);
  }

 private:
  const context& ctx_;
  const row_lookup& lookup_;
};

class type_with_lookup final : public aggregate_type {
 public:
  type_with_lookup(std::shared_ptr<const aggregate_type> rules, row_lookup lookup)
      : rules_(std::move(rules)), lookup_(std::move(lookup)) {}

  result<std::vector<encoded_event>> handle(entity_state& state, bytes_view command,
                                            const context& ctx) const override {
    return handle_value(state, command, {}, ctx, {});
  }
  result<std::vector<encoded_event>> handle_value(entity_state& state, bytes_view command, const decoded_value& value,
                                                  const context& ctx,
                                                  std::vector<encoded_event>&& spare) const override {
    const replaced_facts known(ctx, lookup_);
    return rules_->handle_value(state, command, value,
                                {ctx.now, ctx.self, ctx.version, ctx.principal, ctx.command_id, ctx.random, known,
                                 ctx.by_operator, ctx.trace, ctx.correlation, ctx.roles},
                                std::move(spare));
  }

  const schema::aggregate_contract& contract() const override { return rules_->contract(); }
  std::unique_ptr<entity_state> create() const override { return rules_->create(); }
  std::uint64_t revision() const override { return rules_->revision(); }
  result<void> replay(entity_state& state, bytes_view event) const override { return rules_->replay(state, event); }
  result<bytes> upcast(bytes_view event) const override { return rules_->upcast(event); }
  bytes encode(const entity_state& state) const override { return rules_->encode(state); }
  result<std::unique_ptr<entity_state>> decode(bytes_view data) const override { return rules_->decode(data); }
  std::size_t size_bytes(const entity_state& state) const override { return rules_->size_bytes(state); }
  timestamp wake_at(const entity_state& state) const override { return rules_->wake_at(state); }
  bytes wake_command(const entity_state& state) const override { return rules_->wake_command(state); }
  bool is_brief() const override { return rules_->is_brief(); }
  failover_rules failover() const override { return rules_->failover(); }

 private:
  const std::shared_ptr<const aggregate_type> rules_;
  const row_lookup lookup_;
};

}  // namespace

std::shared_ptr<const aggregate_type> with_lookup(std::shared_ptr<const aggregate_type> rules, row_lookup lookup) {
  return std::make_shared<const type_with_lookup>(std::move(rules), std::move(lookup));
}

}  // namespace bv::runtime

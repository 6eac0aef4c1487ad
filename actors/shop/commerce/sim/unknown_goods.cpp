#include "actors/shop/commerce/sim/unknown_goods.hpp"

#include <algorithm>
#include <bitvelocity/simulation/playbook.hpp>
#include <bitvelocity/simulation/scenario.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <boost/json.hpp>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace bv::sim {
namespace {

constexpr std::string_view product_type = "product/", shelf_type = "inventory/";

using see_sku = std::function<void(const std::string&)>;

/// What is kept of a state, and named as {code}, is not known yet.
void each_sku(const boost::json::value& in, const see_sku& see) {
  if (const auto* list = in.if_array())
    for (const auto& each : *list) each_sku(each, see);
  if (const auto* fields = in.if_object())
    for (const auto& [name, each] : *fields) {
      const auto* const text = name == "sku" ? each.if_string() : nullptr;
      if (text == nullptr)
        each_sku(each, see);
      else if (text->find('{') == text->npos)
        see(std::string(*text));
    }
}

void each_sku_of(const ask_step& step, const see_sku& see) {
  boost::system::error_code fault;
  const auto body = boost::json::parse(step.body, fault);
  if (!fault) each_sku(body, see);  // else check_scenario() says so
}

class goods_check {
 public:
  explicit goods_check(const plan& what) : what_(what) {
    for (const auto& sku : props_called(what, "shelf")) {
      skus_.insert(sku);
      products_.insert("p-" + sku);
    }
    for (const auto& each : what.clients)
      for (const auto& step : each.steps)
        if (const auto* ask = std::get_if<ask_step>(&step)) note_made(*ask);
    for (const auto& each : what.faults)
      if (const auto* command = std::get_if<command_fault>(&each.what)) note_made(command->what);
  }

  std::vector<error> all() && {
    for (const auto& each : what_.clients)
      for (std::size_t i = 0; i < each.steps.size(); ++i) {
        at_ = part::step(each.name, i);
        if (const auto* ask = std::get_if<ask_step>(&each.steps[i])) check_ask(*ask);
        if (const auto* await = std::get_if<await_step>(&each.steps[i])) check_entity(await->entity, "");
      }
    for (std::size_t i = 0; i < what_.faults.size(); ++i) {
      const auto& each = what_.faults[i];
      at_ = part::fault(i, format::fault_kinds[each.what.index()]);
      if (const auto* command = std::get_if<command_fault>(&each.what)) check_ask(command->what);
      if (each.when.on_event && each.when.on_event->field == "sku") check_sku(each.when.on_event->value, "");
    }
    for (std::size_t i = 0; i < what_.expectations.size(); ++i) {
      at_ = part::expectation(i);
      check_entity(what_.expectations[i].entity, "");
    }
    return std::move(found_);
  }

 private:
  using known_names = std::set<std::string, std::less<>>;
  static constexpr std::string_view may_be_refused =
      " (Set optional = true on a step that is expected to be rejected.)";

  void note_made(const ask_step& step) {
    if (!step.entity.starts_with(product_type) || step.command != "create") return;
    products_.insert(step.entity.substr(product_type.size()));
    each_sku_of(step, [this](const std::string& sku) { skus_.insert(sku); });
  }

  void check_ask(const ask_step& step) {
    if (step.optional) return;
    check_entity(step.entity, may_be_refused);
    each_sku_of(step, [this](const std::string& sku) { check_sku(sku, may_be_refused); });
  }
  void check_entity(std::string_view entity, std::string_view hint) {
    if (entity.starts_with(shelf_type)) check_sku(entity.substr(shelf_type.size()), hint);
    if (entity.starts_with(product_type))
      check_name(entity.substr(product_type.size()), products_, "no `[[shelf]]` or step creates the product ", hint);
  }
  void check_sku(std::string_view sku, std::string_view hint) {
    check_name(sku, skus_, "no `[[shelf]]` or product in this scenario has the SKU ", hint);
  }
  void check_name(std::string_view name, const known_names& known, std::string_view wrong_with, std::string_view hint) {
    if (known.contains(name)) return;
    const auto close = schema::nearest_name(name, std::vector<std::string_view>(known.begin(), known.end()));
    found_.push_back({error_kind::invalid, "plan_goods",
                      std::string(wrong_with) + in_quotes(name) +
                          (close.empty() ? "" : "; did you mean " + in_quotes(close) + "?") + std::string(hint),
                      at_});
  }

  const plan& what_;
  known_names skus_, products_;
  std::string at_;
  std::vector<error> found_;
};

}  // namespace

std::vector<error> unknown_goods(const plan& what) { return goods_check(what).all(); }

}  // namespace bv::sim

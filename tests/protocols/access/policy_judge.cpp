// For cedar_test.mjs. Each line that comes has rules and requests; for each request it prints "permit N", "forbid N" or "none";
// "misspelt" if a rule has a `has` that is true for none of its actions, which Cedar takes and we don't.
#include <iostream>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "base/schema/json/json.hpp"
#include "protocols/access/crypto/json_members.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/policy/policies.hpp"
#include "tests/base/schema/fixtures/sample.hpp"

namespace {

using namespace bv;
namespace json = boost::json;
namespace policy = edge::policy;

/// Each has its number for a file. Those that are refused because they can never apply are left out: Cedar says if that is so.
result<std::shared_ptr<const policy::policies>> compiled(const json::array& texts, const policy::vocabulary& known) {
  std::vector<policy::rule> rules;
  for (std::size_t i = 0; i < texts.size(); ++i) {
    BV_ASSIGN(const auto one, policy::parse(texts[i].as_string(), std::to_string(i)));
    const auto alone = policy::policies::compile(one, known);
    if (alone) rules.push_back(one.front());
    if (!alone && alone.error().message != "this rule can never apply")
      return failure(error_kind::invalid, "refused", describe(alone.error()), json::serialize(texts[i]));
  }
  return policy::policies::compile(std::move(rules), known);
}

result<std::string> judged(const policy::policies& rules, const std::vector<edge::element>& actions,
                           const json::object& asked) {
  const auto& what = *std::ranges::find(actions, access::text_in(asked, "action"), &edge::element::name);
  const auto who = edge::credentials({}).imagine({.shown = edge::proof::token,
                                                  .principal = access::text_in(asked, "who"),
                                                  .tenant = access::text_in(asked, "tenant"),
                                                  .roles = access::words_in(asked, "roles"),
                                                  .factors = asked.at("factors").to_number<std::uint8_t>()});
  const auto entity = entity_key::trusted(who.tenant(), what.of->name(), access::text_in(asked, "id"));
  const auto message = [&](const char* name) {
    return what.of->name() == "sample" ? json::serialize(json::object{{"everything", asked.at(name)}}) : "{}";
  };
  BV_ASSIGN(const auto state, schema::to_message(what.of->state(), message("state")));
  std::optional<bytes> input;
  if (const auto body = message("input"); what.command) {
    schema::message_draft draft(*what.of, *what.command);
    draft.set_body(body);
    BV_ASSIGN(input, draft.finish());
  }
  BV_ASSIGN(const auto made,
            rules.decide({who, what, &entity, input, state, {asked.at("now").as_int64() * 1'000'000}}));
  // Without the state it may not know; it must not know better.
  BV_ASSIGN(const auto guess, rules.decide({who, what, &entity, input, {}, {asked.at("now").as_int64() * 1'000'000}}));
  if ((guess.forbids && !made.forbids) || (made.forbids && !guess.forbids && !guess.may_forbid) ||
      (!made.forbids && guess.permits && !made.permits) || (made.permits && !guess.permits && !guess.may_permit))
    return "another answer without the state";
  return made.forbids ? "forbid " + made.forbids->file : made.permits ? "permit " + made.permits->file : "none";
}

result<void> judge_all() {
  const policy::vocabulary known{{&fixtures::sample::contract::reflection(), &commerce::cart::contract::reflection()},
                                 {},
                                 {"customer", "staff", "guest"}};
  const auto actions = known.actions();
  for (std::string line; std::getline(std::cin, line);) {
    const auto said = json::parse(line).as_object();
    const auto rules = compiled(said.at("rules").as_array(), known);
    if (!rules && rules.error().message.find(" there is no context.input") == std::string::npos)
      return failure(rules.error());
    for (const auto& one : said.at("requests").as_array()) {
      BV_ASSIGN(const auto answer, rules ? judged(**rules, actions, one.as_object()) : "misspelt");
      std::cout << answer << '\n';
    }
  }
  return {};
}

}  // namespace

int main() {
  const auto done = judge_all();
  if (!done) std::cerr << describe(done.error()) << '\n';
  return done ? 0 : 1;
}

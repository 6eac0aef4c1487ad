#include "protocols/http/core/kept_request.hpp"

#include "base/assert.hpp"

namespace bv::http {

kept_request::kept_request(const request& asked) {
  auto target = asked.where.text();
  copy_.verb = asked.verb;
  copy_.method_name = asked.method_name;
  copy_.headers = asked.headers;
  copy_.body = asked.body;
  copy_.peer = asked.peer;
  copy_.certified = asked.certified;
  copy_.upgradable = asked.upgradable;
  copy_.by_http2 = asked.by_http2;
  copy_.body_follows = asked.body_follows;
  std::vector views{&target, &copy_.method_name, &copy_.body, &copy_.peer, &copy_.certified};
  for (auto& [name, value] : copy_.headers.all) views.insert(views.end(), {&name, &value});
  for (const auto* one : views) texts_ += *one;
  std::string_view rest = texts_;
  for (auto* one : views) {
    *one = rest.substr(0, one->size());
    rest.remove_prefix(one->size());
  }
  BV_ASSERT(copy_.where.parse(target), "a target that was parsed before");
}

}  // namespace bv::http

#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/http/core/message.hpp"
#include "protocols/http/endpoint.hpp"

namespace bv::http {

/// All routes, as a tree of path segments. A literal segment wins over a parameter: `/api/orders/me` is not
/// the order `me`. Immutable once the server runs; threads: any.
class route_table {
 public:
  /// One path with its methods.
  struct node {
    std::vector<std::pair<std::string, std::unique_ptr<node>>> literals;
    std::unique_ptr<node> parameter;
    std::array<std::unique_ptr<endpoint>, 8> by_method;
    std::string pattern;  ///< as it was first added: "/api/orders/{id}". Empty for a fallback

    /// Null if the path does not have the method. HEAD finds GET.
    [[nodiscard]] const endpoint* find(method verb) const;
    /// "GET, HEAD, OPTIONS"
    [[nodiscard]] std::string allowed() const;
    [[nodiscard]] bool empty() const;
  };

  /// `path` has parameters in braces. Errors: `route_taken`, `bad_route`.
  result<void> add(method verb, std::string_view path, std::unique_ptr<endpoint> what);
  /// As add(), but a route from add() has precedence, whether it is added earlier or later. Error: `bad_route`.
  result<void> add_default(method verb, std::string_view path, std::unique_ptr<endpoint> what);

  /// The path's node, or null; `values` gets what stands for the parameters, in order. A slash after a path that is
  /// known without it is passed over. `/api/v1/` is an alias of `/api/`.
  [[nodiscard]] const node* find(const std::vector<std::string_view>& segments,
                                 std::vector<std::string_view>& values) const;

  /// Who answers a POST for a path that there is not, if its Content-Type begins so.
  void add_fallback(std::string content_type, std::unique_ptr<endpoint> what);
  /// Null if nobody does.
  [[nodiscard]] const node* fallback_for(std::string_view content_type) const;

  /// See handler::reads_as_it_comes(); for a Content-Type that has a fallback.
  void read_as_it_comes(std::string path) { read_as_they_come_.push_back(std::move(path)); }
  [[nodiscard]] bool is_read_as_it_comes(std::string_view path) const;
  /// Of those paths, and of what may be for a fallback.
  [[nodiscard]] bool reads_as_it_comes(std::string_view path, std::string_view content_type) const;

 private:
  node root_;
  std::vector<const endpoint*> defaults_;  ///< those that add() may replace
  std::vector<std::pair<std::string, node>> fallbacks_;
  std::vector<std::string> read_as_they_come_;
};

}  // namespace bv::http

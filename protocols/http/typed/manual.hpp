#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocols/edge/door/guard.hpp"
#include "protocols/http/endpoint.hpp"

namespace bv::http {

/// A page for people that tells a protocol's operations.
struct manual {
  struct operation {
    std::string name, doc, scope;
    std::vector<schema::rejection> rejections = {};
    std::string call = {}, input = {};  ///< of an example; the second is JSON
  };
  /// A protocol's own notation for its types.
  struct listing {
    std::string name, text;
  };
  struct chapter {
    std::string title;
    std::vector<operation> operations = {};
    std::vector<listing> listings = {};
  };
  std::string title, introduction;
  std::vector<chapter> chapters = {};

  /// The one of that title, which is added if it is new.
  chapter& about(const std::string& subject);
};
std::string to_html(const manual& all);

/// Serves what tells a node's contracts to those who may know them. `make` is called when somebody first asks.
std::unique_ptr<endpoint> make_description_endpoint(const edge::guard& door, std::string media_type,
                                                    std::function<std::string()> make);

}  // namespace bv::http

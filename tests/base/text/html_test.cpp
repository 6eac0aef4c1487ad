#include "base/text/html.hpp"

#include <doctest/doctest.h>

TEST_CASE("html: what is put into a page stays text, also if it looks like a place for a value") {
  const auto inner = bv::html::of("<b>{}</b>", {"<a href='x'>&{}"});
  CHECK(bv::html::of(R"(<p title="{}">{})", {"\"", inner}).markup() ==
        R"(<p title="&quot;"><b>&lt;a href=&#39;x&#39;&gt;&amp;{}</b>)");
}

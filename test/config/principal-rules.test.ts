// Mapping certificate names to users. The examples come from Kafka's documentation and its
// `SslPrincipalMapper` test.

import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { PrincipalRules } from "../../src/config/principal-rules.ts";

function rulesOf(text: string): PrincipalRules {
  const rules = PrincipalRules.parse(text);
  assert.ok(typeof rules !== "string", JSON.stringify(rules));
  return rules;
}

describe("ssl.principal.mapping.rules", () => {
  it("use the whole name by default", () => {
    assert.equal(rulesOf("DEFAULT").userOf("CN=a,O=b"), "CN=a,O=b");
  });

  it("apply the first rule that matches", () => {
    const rules = rulesOf(
      [
        "RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/L",
        "RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L",
        "RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/U",
        "DEFAULT",
      ].join(", "),
    );
    assert.equal(rules.userOf("CN=Duke,OU=ServiceUsers,O=Org,C=US"), "duke");
    assert.equal(rules.userOf("CN=Duke,OU=SME,O=mycp,L=Fulton,ST=MD,C=US"), "duke@sme");
    assert.equal(rules.userOf("cn=duke,OU=JavaSoft,O=Sun Microsystems"), "DUKE");
    assert.equal(
      rules.userOf("OU=JavaSoft,O=Sun Microsystems,C=US"),
      "OU=JavaSoft,O=Sun Microsystems,C=US",
    );
  });

  it("return no user if no rule matches", () => {
    assert.equal(rulesOf("RULE:^CN=(.*)$/$1/").userOf("O=x"), undefined);
    assert.equal(rulesOf("RULE:CN=a/b/").userOf("CN=ab"), undefined, "a part is not enough");
  });

  for (const wrong of ["RULE:^CN=(.*?)$/$1", "something", "RULE:(/x/", "RULE:a/b/X"]) {
    it(`reject ${wrong}`, () => assert.equal(typeof PrincipalRules.parse(wrong), "string"));
  }
});

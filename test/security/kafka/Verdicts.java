// Runs Kafka's authorizer on lines in the format of cases.ts, and appends the verdict to each
// query.

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

public class Verdicts {
  record Asker(KafkaPrincipal principal, InetAddress clientAddress)
      implements AuthorizableRequestContext {
    public String listenerName() { return "PLAINTEXT"; }
    public SecurityProtocol securityProtocol() { return SecurityProtocol.PLAINTEXT; }
    public int requestType() { return 3; }
    public int requestVersion() { return 9; }
    public String clientId() { return "test"; }
    public int correlationId() { return 1; }
  }

  public static void main(String[] arguments) throws Exception {
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    StandardAuthorizer authorizer = null;
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] f = line.split("\t", -1);
      if (f[0].equals("settings")) {
        authorizer = new StandardAuthorizer();
        authorizer.configure(
            Map.of("node.id", "1", "super.users", f[1], "allow.everyone.if.no.acl.found", f[2]));
        authorizer.withPluginMetrics(new PluginMetricsImpl(new Metrics(), Map.of()));
        authorizer.completeInitialLoad();
      } else if (f[0].equals("acl")) {
        authorizer.addAcl(
            Uuid.randomUuid(),
            new StandardAcl(
                ResourceType.fromCode(Byte.parseByte(f[1])), f[2],
                PatternType.fromCode(Byte.parseByte(f[3])), f[4], f[5],
                AclOperation.fromCode(Byte.parseByte(f[6])),
                AclPermissionType.fromCode(Byte.parseByte(f[7]))));
      } else {
        KafkaPrincipal principal = new KafkaPrincipal("User", f[1]);
        Asker asker = new Asker(principal, InetAddress.getByName(f[2]));
        AclOperation operation = AclOperation.valueOf(f[3]);
        ResourceType type = ResourceType.valueOf(f[4]);
        Object verdict;
        if (f[0].equals("any")) {
          verdict = authorizer.authorizeByResourceType(asker, operation, type);
        } else {
          ResourcePattern pattern = new ResourcePattern(type, f[5], PatternType.LITERAL);
          Action action = new Action(operation, pattern, 1, true, true);
          verdict = authorizer.authorize(asker, List.of(action)).get(0);
        }
        line += "\t" + verdict;
      }
      System.out.println(line);
    }
  }
}

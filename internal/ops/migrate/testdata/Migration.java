import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.*;
import kafka.zk.KafkaZkClient$;
import kafka.zk.ZkMigrationClient;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.image.*;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.migration.*;
import org.apache.kafka.metadata.migration.TopicMigrationClient.TopicVisitorInterest;
import org.apache.kafka.security.PasswordEncoder;
import org.apache.zookeeper.*;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.server.*;

/**
 * Lets the classes with which Kafka's KRaft controller migrates work on tree files, in its order,
 * and prints for each file its name, what it came to (in the words of kstate migrate check) and
 * why. Brokers are taken for ready if they are registered.
 *
 * Usage: java -cp 'jars/*' Migration.java FOLDER
 */
public class Migration {
    static final int CONTROLLER = 3000;
    static ZooKeeper zk;
    static int port;

    public static void main(String[] args) throws Exception {
        File data = Files.createTempDirectory(new File(args[0]).toPath(), "zookeeper").toFile();
        ServerCnxnFactory server = ServerCnxnFactory.createFactory(new InetSocketAddress("127.0.0.1", 0), 1000);
        server.startup(new ZooKeeperServer(data, data, 2000));
        port = server.getLocalPort();
        zk = new ZooKeeper("127.0.0.1:" + port, 30000, event -> { });
        while (!zk.getState().isConnected()) Thread.sleep(20);
        File[] files = new File(args[0]).listFiles((folder, name) -> name.endsWith(".json"));
        Arrays.sort(files);
        for (File file : files) System.out.println(file.getName() + " " + worst(new ObjectMapper().readTree(file), file.getName()));
        System.exit(0);
    }

    /** Tries it with a new quorum and, if an older one has left its epoch, with a higher one. */
    static String worst(JsonNode tree, String name) throws Exception {
        List<String> order = List.of("goes-through", "waits", "stops-controllers", "stuck-after-copy", "breaks-in-dual-write", "deletes-topics");
        String worst = "goes-through";
        for (int epoch : new int[] {1, 1000000}) {
            String root = "/" + name + "-" + epoch, chroot = tree.path("chroot").asText().replaceAll("/$", "");
            for (JsonNode z : tree.get("znodes")) {
                String path = z.get("path").asText();
                if (path.startsWith(chroot + "/")) create(root + path.substring(chroot.length()), bytes(z));
            }
            String got = migrate(root, epoch, tree.path("config").path("delete_topic_enable").asBoolean(true));
            if (order.indexOf(got.split(" ")[0]) >= order.indexOf(worst.split(" ")[0])) worst = got;
            if (!tree.toString().matches(".*(kraftControllerEpoch|kraft_controller_epoch)\\\\\": ?[1-9].*")) break;
        }
        return worst;
    }

    static byte[] bytes(JsonNode z) throws Exception {
        if (z.has("data_b64")) return Base64.getDecoder().decode(z.get("data_b64").asText());
        return z.has("data") ? z.get("data").asText().getBytes("UTF-8") : null;
    }

    static void create(String path, byte[] data) throws Exception {
        if (path.isEmpty()) return;
        if (zk.exists(path, false) == null) {
            create(path.substring(0, path.lastIndexOf('/')), null);
            zk.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        } else if (data != null) {
            zk.setData(path, data, -1);
        }
    }

    static Set<String> children(String path) throws Exception {
        return zk.exists(path, false) == null ? new TreeSet<>() : new TreeSet<>(zk.getChildren(path, false));
    }

    static String why(Throwable t) {
        while (t.getCause() != null) t = t.getCause();
        return t.toString().replaceAll("\\s+", " ");
    }

    static String migrate(String root, int epoch, boolean deletes) throws Exception {
        var client = KafkaZkClient$.MODULE$.apply("127.0.0.1:" + port + root, false, 30000, 30000, 10, Time.SYSTEM, "migration",
            new ZKClientConfig(), "kafka.server", "SessionExpireListener", false, true);
        try {
            return migrate(root, epoch, deletes, ZkMigrationClient.apply(client, PasswordEncoder.NOOP));
        } finally {
            client.close();
        }
    }

    static String migrate(String root, int epoch, boolean deletes, ZkMigrationClient client) throws Exception {
        ZkMigrationLeadershipState[] state = {ZkMigrationLeadershipState.EMPTY};
        try {
            state[0] = client.getOrCreateMigrationRecoveryState(state[0]).withNewKRaftController(CONTROLLER, epoch).withUnknownZkController();
            Set<Integer> ready = client.readBrokerIds(), used = new TreeSet<>();
            client.topicClient().iterateTopics(EnumSet.of(TopicVisitorInterest.TOPICS), (topic, id, partitions) -> partitions.values().forEach(used::addAll));
            if (ready.isEmpty() || !ready.containsAll(used)) return "waits for brokers " + used;
            state[0] = client.claimControllerLeadership(state[0]);
            state[0] = client.setMigrationRecoveryState(state[0].withMigrationZkVersion(-1));
        } catch (Exception e) {
            return "waits " + why(e);
        }
        Set<String> before = children(root + "/brokers/topics"), marked = children(root + "/admin/delete_topics");
        MetadataImage image = MetadataImage.EMPTY;
        if (!state[0].initialZkMigrationComplete()) {
            MetadataDelta delta = new MetadataDelta(image);
            try {
                client.readAllMetadata(batch -> batch.forEach(record -> delta.replay(record.message())), broker -> { });
            } catch (Exception e) {
                return "stops-controllers " + why(e);
            }
            image = delta.apply(new MetadataProvenance(100, epoch, 0));
            state[0] = client.setMigrationRecoveryState(state[0].withKRaftMetadataOffsetAndEpoch(100, epoch));
        }
        String stuck = null;
        try {
            new KRaftMigrationZkWriter(client, error -> { }).handleSnapshot(image, (kind, text, write) -> state[0] = write.apply(state[0]));
        } catch (Exception e) {
            stuck = why(e);
        }
        Set<String> gone = new TreeSet<>(before);
        gone.removeAll(children(root + "/brokers/topics"));
        if (deletes) gone.removeAll(marked);
        if (!gone.isEmpty()) return "deletes-topics from ZooKeeper: " + gone;
        if (stuck != null) return "stuck-after-copy " + stuck;
        before.removeAll(marked);
        before.removeAll(image.topics().topicsByName().keySet());
        return before.isEmpty() ? restart(client, image, state[0]) : "deletes-topics from KRaft: " + before;
    }

    /** Writes each partition's state back, as after a broker has left. */
    static String restart(ZkMigrationClient client, MetadataImage image, ZkMigrationLeadershipState state) {
        for (TopicImage topic : image.topics().topicsById().values()) {
            for (Map.Entry<Integer, PartitionRegistration> partition : topic.partitions().entrySet()) {
                int[] replicas = partition.getValue().replicas;
                if (Arrays.stream(replicas).distinct().count() < replicas.length) return "breaks-in-dual-write duplicate replica";
                try {
                    state = client.topicClient().updateTopicPartitions(Map.of(topic.name(), Map.of(partition.getKey(), partition.getValue())), state);
                } catch (Exception e) {
                    return "breaks-in-dual-write " + why(e);
                }
            }
        }
        return "goes-through";
    }
}

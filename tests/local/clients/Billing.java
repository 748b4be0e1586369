import com.timgroup.statsd.Event;
import com.timgroup.statsd.NonBlockingStatsDClientBuilder;
import com.timgroup.statsd.StatsDClient;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.startup.Tomcat;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/** The service `billing` in Java, traced by Datadog's or OpenTelemetry's agent. See README.md. */
public class Billing extends HttpServlet {
    private static final String DATABASE = "jdbc:h2:mem:billing;DB_CLOSE_DELAY=-1";
    private final Logger logger = LogManager.getLogger(Billing.class);
    private final StatsDClient metrics = new NonBlockingStatsDClientBuilder().build();
    private final AtomicInteger payments = new AtomicInteger();

    @Override
    protected void doPost(HttpServletRequest request, HttpServletResponse response) throws IOException, ServletException {
        int number = payments.incrementAndGet();
        try (var connection = DriverManager.getConnection(DATABASE); var statement = connection.createStatement()) {
            statement.execute("UPDATE accounts SET paid = " + number + " WHERE email = 'user" + number + "@example.com'");
        } catch (SQLException error) {
            throw new ServletException(error);
        }
        var charge = URI.create(System.getenv("PROVIDER_URL") + "/charge?" + request.getQueryString());
        int status = ((HttpURLConnection) charge.toURL().openConnection()).getResponseCode();
        metrics.increment("billing.payments");
        if (status != 200) {
            logger.error("the provider failed");
            metrics.recordEvent(Event.builder().withTitle("Payment failed — provider").withText("Zahlung gestört")
                .withAlertType(Event.AlertType.ERROR).build());
            response.setStatus(500);
        }
    }

    public static void main(String[] arguments) throws Exception {
        DriverManager.getConnection(DATABASE + ";INIT=CREATE TABLE accounts (paid INT, email VARCHAR)").close();
        var tomcat = new Tomcat();
        tomcat.setPort(Integer.parseInt(System.getenv("PORT")));
        tomcat.getConnector().setProperty("address", "127.0.0.1");
        tomcat.getConnector().setProperty("bindOnInit", "false");
        var context = tomcat.addContext("", null);
        Tomcat.addServlet(context, "billing", new Billing());
        context.addServletMappingDecoded("/pay", "billing");
        tomcat.start();
        tomcat.getServer().await();
    }
}

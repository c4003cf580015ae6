package tickets;

import dev.hone.spring.Redactor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class TicketApplication {
    /** E-mail addresses never reach the recorder's folder. */
    @Bean
    Redactor redactor() { return text -> text.replaceAll("\\S+@\\S+", "[email]"); }

    public static void main(String[] args) { SpringApplication.run(TicketApplication.class, args); }
}

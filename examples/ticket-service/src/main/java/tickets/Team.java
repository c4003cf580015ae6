package tickets;

public enum Team {
    BILLING, SHIPPING, ACCOUNT
}

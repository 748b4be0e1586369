from locust import HttpUser, task


class Visitor(HttpUser):
    @task
    def check_health(self):
        self.client.get("/healthz")

<!-- Maven's global settings behind a proxy. proxy.sh and proxy.ps1 set the variables.
     They write the ports into a copy, because Maven 3 reads no number from a variable. -->
<settings>
  <proxies>
    <proxy>
      <id>https_proxy</id>
      <protocol>https</protocol>
      <host>${env.HONE_HTTPS_PROXY_HOST}</host>
      <port>@HTTPS@</port>
      <username>${env.HONE_HTTPS_PROXY_USER}</username>
      <password>${env.HONE_HTTPS_PROXY_PASSWORD}</password>
      <nonProxyHosts>${env.HONE_NO_PROXY}</nonProxyHosts>
    </proxy>
    <proxy>
      <id>http_proxy</id>
      <protocol>http</protocol>
      <host>${env.HONE_HTTP_PROXY_HOST}</host>
      <port>@HTTP@</port>
      <username>${env.HONE_HTTP_PROXY_USER}</username>
      <password>${env.HONE_HTTP_PROXY_PASSWORD}</password>
      <nonProxyHosts>${env.HONE_NO_PROXY}</nonProxyHosts>
    </proxy>
  </proxies>
  <mirrors>
    <!-- As Maven's own global settings do, this refuses unencrypted repositories. -->
    <mirror>
      <id>maven-default-http-blocker</id>
      <mirrorOf>external:http:*</mirrorOf>
      <url>http://0.0.0.0/</url>
      <blocked>true</blocked>
    </mirror>
  </mirrors>
</settings>
